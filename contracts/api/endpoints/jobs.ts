import { z } from 'zod';
import { declareEndpoints } from '../endpoint.ts';
import { jobDetailsSchema, jobSchema, jobsSchema } from '../jobs.ts';

const { viewer, admin } = declareEndpoints('Jobs', 'self');
const params = z.object({ id: z.uuid('must be a job id') });

export const jobsApi = {
  list: viewer('GET /v1/jobs', 'List your jobs, newest first; global admins see all jobs', { reply: jobsSchema }),
  get: viewer('GET /v1/jobs/:id', 'Get a job with its result, which is retained for a day', {
    params,
    reply: jobDetailsSchema,
  }),
  cancel: viewer('POST /v1/jobs/:id/cancellation', 'Stop a job', { params, reply: jobSchema }),
  // Queues contain the jobs of all users.
  openQueues: admin('POST /v1/jobs/queues', 'Get a cookie for the queues at /admin/jobs, valid for ten minutes', {
    scope: 'global',
  }),
};
