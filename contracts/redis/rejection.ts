import { z } from 'zod';
import { PROBLEM_CODES } from '../protocol/problem.ts';

/** A device's recent rejections with one error code. `redisKeys.rejections` holds a JSON array of these per device. */
const rejectionSchema = z.object({
  code: z.enum(PROBLEM_CODES),
  /** Error detail of the latest rejection. Never contains a payload or a secret. */
  detail: z.string(),
  /** Time of the latest rejection, Unix milliseconds. */
  at_ms: z.number(),
  since_ms: z.number(),
  count: z.number(),
  /** By metric: when a pack with it was last rejected. `*` stands for packs whose metrics are unknown. */
  metrics: z.record(z.string(), z.number()).optional(),
});
export type DeviceRejection = z.infer<typeof rejectionSchema>;

/** Bounds the hash at about a kilobyte per device. The device with the oldest rejection is evicted first. */
export const MAX_DEVICES_IN_REJECTION_LOG = 10_000;
export const MAX_REJECTION_DETAIL_LENGTH = 200;
/** Beyond this many, a device's rejected metrics count as unknown. */
export const MAX_REJECTED_METRICS = 16;

/** Returns the rejections newest first; empty if the device has none. */
export function parseDeviceRejections(json: string | null): readonly DeviceRejection[] {
  const rejections = json === null ? [] : z.array(rejectionSchema).parse(JSON.parse(json));
  return rejections.sort((a, b) => b.at_ms - a.at_ms);
}
