import { z } from 'zod';
import { timestampSchema } from './common.ts';

/** Stages of the pipeline from a reading to a notification. */
export const pipelineStageSchema = z.enum(['ingest', 'worker', 'broadcaster', 'notifier', 'channels']);
export type PipelineStage = z.infer<typeof pipelineStageSchema>;

/** Response of `GET /v1/proof`: the result of the end-to-end probe. */
export const probeStatusSchema = z.object({
  /** Time of the last successful probe; null if there was none. */
  proved_at: timestampSchema.nullable(),
  /** The first failing stage and its error; null if all stages work. */
  broken: z.object({ link: pipelineStageSchema, failure: z.string() }).nullable(),
});
export type ProbeStatus = z.infer<typeof probeStatusSchema>;
