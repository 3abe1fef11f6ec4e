import { z } from 'zod';
import { jobDetailsSchema, jobSchema, jobsSchema } from '../../../../contracts/api/jobs.ts';
import type { JobService } from '../../../../control/system/jobs/job-service.ts';
import type { OperationRouter } from '../../http/operation.ts';
import { loadTokenNames } from '../../../../control/identity/tokens/token-names.ts';
import type { DatabaseStore } from '../../../../control/stores.ts';

const TAG = 'Jobs';
const params = z.object({ id: z.uuid('must be a job id') });

export function addJobRoutes(operations: OperationRouter, jobs: JobService, { database }: DatabaseStore): void {
  operations.add({
    method: 'GET',
    path: '/v1/jobs',
    summary: 'List your jobs, newest first; global admins see all jobs',
    tag: TAG,
    needs: 'viewer',
    scope: 'self',
    reply: jobsSchema,
    handle: async ({ actor }) => {
      const listed = await jobs.list(actor);
      const names = await loadTokenNames(
        database,
        listed.map(({ by }) => `token:${by}`),
      );
      const items = listed.map((job) => ({ ...job, token_name: names.get(`token:${job.by}`) }));
      return { ok: true, value: { items, next: null } };
    },
  });

  operations.add({
    method: 'GET',
    path: '/v1/jobs/:id',
    summary: 'Get a job with its result, which is retained for a day',
    tag: TAG,
    needs: 'viewer',
    scope: 'self',
    params,
    reply: jobDetailsSchema,
    handle: async ({ actor }, { params: { id } }) => await jobs.find(actor, id),
  });

  operations.add({
    method: 'POST',
    path: '/v1/jobs/:id/cancellation',
    summary: 'Stop a job',
    tag: TAG,
    needs: 'viewer',
    scope: 'self',
    params,
    reply: jobSchema,
    handle: async ({ actor }, { params: { id } }) => await jobs.stop(actor, id),
  });
}
