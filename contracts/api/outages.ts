import { z } from 'zod';
import { MEMBER_STATES, OUTAGE_CAUSES } from '../../core/health/outage.ts';
import { namedRefSchema, pageQuerySchema, timestampSchema, tokenNameField } from './common.ts';

export const outagesQuerySchema = pageQuerySchema.extend({ ended: z.stringbool().optional() });

/** Devices, counts and the acknowledgement are limited to the caller's zones. */
export const outageSchema = z.object({
  id: z.string(),
  /** `recovering`: the cause is gone, and the devices have time to report. */
  state: z.enum(['active', 'recovering', 'ended']),
  cause: z.enum(OUTAGE_CAUSES),
  /** The gateway, also for its broker, or the site. */
  subject: namedRefSchema.nullable(),
  began_at: timestampSchema,
  recovered_at: timestampSchema.nullable(),
  ended_at: timestampSchema.nullable(),
  counts: z.object({ total: z.int(), back: z.int(), offline: z.int(), not_due: z.int(), unwatched: z.int() }),
  devices: z.array(
    namedRefSchema.extend({
      state: z.enum(MEMBER_STATES),
      silent_since: timestampSchema,
      back_at: timestampSchema.nullable(),
    }),
  ),
  /** The first acknowledgement, once all these devices are covered by one. */
  acknowledged: z
    .object({ by: z.string(), ...tokenNameField, at: timestampSchema, note: z.string().nullable() })
    .nullable(),
});
export type OutageResponse = z.infer<typeof outageSchema>;
