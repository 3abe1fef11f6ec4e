import { z } from 'zod';
import { recordedTextSchema, timestampSchema } from './common.ts';

export const MAX_ERASURE_REASON_LENGTH = 500;

export const newErasureSchema = z.strictObject({ reason: recordedTextSchema(MAX_ERASURE_REASON_LENGTH) });
export type NewErasure = z.infer<typeof newErasureSchema>;

export const erasurePreviewSchema = z.object({
  /** The device is being erased already. */
  running: z.boolean(),
  /** Any of these prevents the erasure. */
  records: z.object({ reviews: z.int(), calibrations: z.int(), quorum_votes: z.int() }),
  /** A device of the demo is removed only with the demo. */
  demo: z.boolean(),
  /** How many of each are deleted with the device. The rules and report schedules are those that name no other. */
  alerts: z.int(),
  rules: z.int(),
  report_schedules: z.int(),
});
export type ErasurePreview = z.infer<typeof erasurePreviewSchema>;

export const erasedDeviceSchema = z.object({
  id: z.string(),
  name: z.string().nullable(),
  site: z.string().nullable(),
  /** Those of the caller's zones that it was in, and of the sites where it has served. */
  zones: z.array(z.string()),
  /** When it was in service. */
  from: timestampSchema,
  to: timestampSchema,
  erased_at: timestampSchema,
  by: z.string(),
  /** Current name of the author's account, followed by that of the token if one was used. */
  by_name: z.string().nullable(),
  reason: z.string(),
  /** How many alerts were deleted with it. */
  alerts: z.int(),
});
export type ErasedDevice = z.infer<typeof erasedDeviceSchema>;
