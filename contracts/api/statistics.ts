import { z } from 'zod';
import { severitySchema } from '../../core/alerts/alert.ts';
import { momentSchema, namedSchema } from './parts.ts';

/** `GET /v1/statistics` */
export const statisticsQuerySchema = z
  .object({
    from: momentSchema,
    to: momentSchema,
    /** IANA name: days are those of this zone, and may have 23 or 25 hours. */
    time_zone: z.string().max(64).default('UTC'),
    zone: z.string().optional(),
    device: z.string().optional(),
  })
  .refine(({ from, to }) => Date.parse(from) < Date.parse(to), { path: ['to'], error: 'must be later than from' });

const countsBySeverity = z.partialRecord(severitySchema, z.int());

export const statisticsSchema = z.object({
  from: momentSchema,
  to: momentSchema,
  time_zone: z.string(),
  now: z.object({
    devices: z.int(),
    online: z.int(),
    readings_per_s: z.number(),
    packs_per_s: z.number(),
  }),
  /**
   * Part of the area in which something is noticed that several devices have to agree on, and within 10 s: see `GET /v1/blind-spots`.
   * Null while no rule asks several devices, and for a single zone or device.
   */
  noticed: z.object({ share: z.number().min(0).max(1), soon_share: z.number().min(0).max(1) }).nullable(),
  totals: z.object({
    readings: z.int(),
    packs: z.int(),
    refused: z.int(),
    /** `Actual` ones alone, as everywhere here. */
    alerts: countsBySeverity,
  }),
  /** Share of the time in which devices were heard; null without devices. */
  availability: z.number().min(0).max(1).nullable(),
  /** How long it took until somebody was on an alert. */
  acknowledged: z.object({ alerts: z.int(), median_s: z.number().nullable(), slowest_s: z.number().nullable() }),
  /** How long it took until half of the messages about an alert had arrived; `alerts` has the newest 500 that somebody was told of. */
  told: z.object({
    median_s: z.number().nullable(),
    slowest_s: z.number().nullable(),
    alerts: z.array(z.object({ at: momentSchema, half_s: z.number() })),
  }),
  /** Hours up to a week, days beyond; each from its own time to that of the next one. */
  step: z.enum(['hour', 'day']),
  steps: z.array(
    z.object({
      from: momentSchema,
      /** Devices that were heard, on average. */
      devices: z.number(),
      readings: z.int(),
      packs: z.int(),
      refused: z.int(),
      alerts: countsBySeverity,
    }),
  ),
  /** Most frequent first. */
  refusals: z.array(z.object({ code: z.string(), count: z.int() })),
  /** `zone` is null for devices that are in none. */
  zones: z.array(
    z.object({
      zone: namedSchema.nullable(),
      devices: z.int(),
      availability: z.number().min(0).max(1).nullable(),
      alerts: z.int(),
      refused: z.int(),
    }),
  ),
  /** What stands out, with the step in which it does; null where nothing does. */
  notes: z.object({
    /** Devices that were missing when most were, and the zone of most of them. */
    silent: z.object({ from: momentSchema, devices: z.int(), zone: namedSchema.nullable() }).nullable(),
    /** Why most was refused when most was, and how many known devices had sent that. */
    refused: z.object({ from: momentSchema, code: z.string(), devices: z.int() }).nullable(),
  }),
});
export type Statistics = z.infer<typeof statisticsSchema>;
