import { z } from 'zod';
import { jobKindSchema } from '../../../contracts/api/jobs.ts';

/** What a queue knows of a job: who asked for what. */
export const jobDataSchema = z.object({
  kind: jobKindSchema,
  about: z.string(),
  /** `operator:<handle>` or `token:<id>`: what that one may do is looked up when the job runs. */
  by: z.templateLiteral([z.enum(['operator', 'token']), ':', z.string()]),
  /** Somebody wants no more of it. */
  stopped: z.boolean().default(false),
});
export type JobData = z.infer<typeof jobDataSchema>;
