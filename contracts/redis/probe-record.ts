import { z } from 'zod';
import { pipelineStageSchema } from '../api/probe.ts';

/** The latest result of the end-to-end probe, JSON in `redisKeys.probe`. Times are Unix milliseconds by the clock of Redis. */
const probeRecordSchema = z.object({
  checked_ms: z.number(),
  links: z.array(
    z.object({ link: pipelineStageSchema, passed_ms: z.number().nullable(), failure: z.string().nullable() }),
  ),
  /** Why PostgreSQL refused to store the result. */
  write_failure: z.string().nullable(),
  stream_only: z.boolean(),
});
export type ProbeRecord = z.infer<typeof probeRecordSchema>;

export const parseProbeRecord = (json: string | null): ProbeRecord | undefined =>
  json === null ? undefined : probeRecordSchema.safeParse(JSON.parse(json)).data;

/** Fields of `redisKeys.notifyLog` that health checks read. */
export const NOTIFY_CURSOR_FIELD = 'cursor';
export const channelHealthField = (channel: string): string => `health|${channel}`;
