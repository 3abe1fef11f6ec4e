import { z } from 'zod';
import { severitySchema } from '../../core/alerts/alert.ts';
import { timestampSchema, namedRefSchema } from './common.ts';

export const statisticsQuerySchema = z
  .object({
    from: timestampSchema,
    to: timestampSchema,
    /** IANA time zone that defines the day boundaries. A day may have 23 or 25 hours. */
    time_zone: z.string().max(64).default('UTC'),
    zone: z.string().optional(),
    device: z.string().optional(),
    /** `incident` counts only each incident's newest alert. */
    group: z.literal('incident').optional(),
  })
  .refine(({ from, to }) => Date.parse(from) < Date.parse(to), { path: ['to'], error: 'must be later than from' });

const countsBySeverity = z.partialRecord(severitySchema, z.int());

export const statisticsResponseSchema = z.object({
  from: timestampSchema,
  to: timestampSchema,
  time_zone: z.string(),
  now: z.object({
    devices: z.int(),
    online: z.int(),
    readings_per_s: z.number(),
    packs_per_s: z.number(),
  }),
  /**
   * Share of the area with detection coverage, overall and within 10 s; see `GET /v1/blind-spots`. Null without a
   * quorum rule, or when filtering by zone or device.
   */
  noticed: z.object({ share: z.number().min(0).max(1), soon_share: z.number().min(0).max(1) }).nullable(),
  totals: z.object({
    readings: z.int(),
    packs: z.int(),
    refused: z.int(),
    /** Only alerts with status `Actual` are counted, here and in all other fields. */
    alerts: countsBySeverity,
  }),
  /** Device uptime from 0 to 1; null if there are no devices. */
  availability: z.number().min(0).max(1).nullable(),
  /** Time to acknowledge an alert. */
  acknowledged: z.object({ alerts: z.int(), median_s: z.number().nullable(), slowest_s: z.number().nullable() }),
  /** Median notification delay per alert. `alerts` lists the newest 500 alerts that had notifications. */
  told: z.object({
    median_s: z.number().nullable(),
    slowest_s: z.number().nullable(),
    alerts: z.array(z.object({ at: timestampSchema, half_s: z.number() })),
  }),
  /** Bucket size: hours for ranges up to a week, otherwise days. Each bucket ends where the next begins. */
  step: z.enum(['hour', 'day']),
  steps: z.array(
    z.object({
      from: timestampSchema,
      /** Average number of online devices. */
      devices: z.number(),
      readings: z.int(),
      packs: z.int(),
      refused: z.int(),
      alerts: countsBySeverity,
    }),
  ),
  /** Rejected messages by error code, most frequent first. */
  refusals: z.array(z.object({ code: z.string(), count: z.int() })),
  /** Totals per zone. `zone` is null for devices outside all zones. */
  zones: z.array(
    z.object({
      zone: namedRefSchema.nullable(),
      devices: z.int(),
      availability: z.number().min(0).max(1).nullable(),
      alerts: z.int(),
      refused: z.int(),
    }),
  ),
  /** Notable peaks and the bucket in which each occurred; null if there is none. */
  notes: z.object({
    /** The peak number of offline devices, and the zone with most of them. */
    silent: z.object({ from: timestampSchema, devices: z.int(), zone: namedRefSchema.nullable() }).nullable(),
    /** The most frequent error code at the peak of rejections, and the number of known devices affected. */
    refused: z.object({ from: timestampSchema, code: z.string(), devices: z.int() }).nullable(),
  }),
});
export type StatisticsResponse = z.infer<typeof statisticsResponseSchema>;
