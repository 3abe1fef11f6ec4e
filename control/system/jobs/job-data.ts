import { z } from 'zod';
import { jobKindSchema } from '../../../contracts/api/jobs.ts';

/** The data that the queue stores for a job: its kind, subject and owner. */
export const jobDataSchema = z.object({
  kind: jobKindSchema,
  about: z.string(),
  /** `operator:<handle>` or `token:<id>`. The owner's permissions are looked up when the job runs. */
  by: z.templateLiteral([z.enum(['operator', 'token']), ':', z.string()]),
  /** True once a user has requested that the job stop. */
  stopped: z.boolean().default(false),
});
export type JobData = z.infer<typeof jobDataSchema>;
