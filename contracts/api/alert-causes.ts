/** What `group=cause` adds to alerts and to the timeline. */
import { z } from 'zod';
import { concernSchema } from '../../core/alerts/concern.ts';
import { timestampSchema, tokenNameField } from './common.ts';
import { outageSchema } from './outages.ts';

export type AlertOutage = z.infer<typeof outageSchema>;

export const concernField = {
  concern: concernSchema.optional().describe('What it is about, which ranks equal severities. Not in webhooks.'),
};

/** With `group`, and on a single alert. Never in webhooks. */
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
  last_crossing: z
    .object({ id: z.string(), ended_at: timestampSchema.nullable() })
    .optional()
    .describe('With `recurrence`: the alert of the newest crossing'),
  settles_at: timestampSchema
    .optional()
    .describe('Between crossings: when the recurrence ends, unless another follows'),
  incident_acknowledged: z
    .object({ by: z.string(), ...tokenNameField, at: timestampSchema, until: timestampSchema.nullable() })
    .optional()
    .describe("With `recurrence`: its acknowledgement, which may be an earlier crossing's"),
  muted_until: timestampSchema.optional().describe('Present while its rule is muted for its device'),
  escalated: z.literal(true).optional().describe('An escalation was delivered'),
};
