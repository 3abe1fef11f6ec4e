/** What `group=cause` adds to alerts and to the timeline. */
import { z } from 'zod';
import { concernSchema } from '../../core/alerts/concern.ts';
import { OUTAGE_CAUSES } from '../../core/health/outage.ts';
import { namedRefSchema, timestampSchema, tokenNameField } from './common.ts';

const outageSchema = z.object({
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
      state: z.enum(['offline', 'back', 'not-due', 'unwatched']),
      silent_since: timestampSchema,
      back_at: timestampSchema.nullable(),
    }),
  ),
  /** The first acknowledgement, once all these devices are covered by one. */
  acknowledged: z
    .object({ by: z.string(), ...tokenNameField, at: timestampSchema, note: z.string().nullable() })
    .nullable(),
});

export type AlertOutage = z.infer<typeof outageSchema>;

export const concernField = {
  concern: concernSchema.optional().describe('What it is about, which ranks equal severities. Not in webhooks.'),
};

/** With `group=cause`, and on a single alert. Never in webhooks. */
export const causeFields = {
  outage: outageSchema
    .optional()
    .describe('Absent once the device is released. Its `devices` are only the first ten that are not back.'),
  recurrence: z
    .string()
    .optional()
    .describe('The id of the first alert of a value that crossed its limit three times or more'),
  crossings: z.int().optional().describe('With `recurrence`: the number of crossings so far'),
  first_crossing_at: timestampSchema.optional(),
  settles_at: timestampSchema
    .optional()
    .describe('Between crossings: when the recurrence ends, unless another follows'),
  incident_acknowledged: z
    .object({ by: z.string(), ...tokenNameField, at: timestampSchema, until: timestampSchema.nullable() })
    .optional()
    .describe("With `recurrence`: its acknowledgement, which may be an earlier crossing's"),
  escalated: z.literal(true).optional().describe('An escalation was delivered'),
};
