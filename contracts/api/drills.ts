import { z } from 'zod';
import { channelKindSchema } from './notifications.ts';
import { momentSchema, namedSchema, pageOf } from './parts.ts';

/** `/v1/drills` */

export const drillSchema = z.object({
  id: z.string(),
  name: z.string(),
  /** Handle. */
  by: z.string(),
  time_zone: z.string(),
  starts_at: momentSchema,
  ends_at: momentSchema,
  state: z.enum(['planned', 'running', 'over']),
  /** Id of the real alert that ended it. */
  ended_by: z.string().nullable(),
  people: z.int(),
  /** Names of the channels by which it asks them: the first one that works. */
  channels: z.array(z.string()),
  answered: z.int(),
  /** Half of those who answered did so within this time. */
  half_within_s: z.number().nullable(),
});
export type Drill = z.infer<typeof drillSchema>;
export const drillsSchema = pageOf(drillSchema);

export const participantSchema = z.object({
  person: z.object({ handle: z.string(), name: z.string() }),
  zones: z.array(namedSchema).nullable(),
  /** `reached` and did not answer; `unreached`: `reason` says why. */
  state: z.enum(['answered', 'reached', 'unreached', 'waiting']),
  channel: namedSchema.extend({ kind: channelKindSchema }).nullable(),
  reached_at: momentSchema.nullable(),
  /** From the beginning of the drill to the answer. */
  after_s: z.number().nullable(),
  reason: z.string().nullable(),
});
export type Participant = z.infer<typeof participantSchema>;

/** `GET /v1/drills/{id}` */
export const drillReportSchema = drillSchema.extend({
  participants: z.array(participantSchema),
  /** Present when it is shared with zones that the caller does not hold. */
  read_only: z.literal(true).optional(),
  /** The drill before this one that anybody has answered. */
  previous: z.object({ id: z.string(), starts_at: momentSchema, half_within_s: z.number() }).nullable(),
});
export type DrillReport = z.infer<typeof drillReportSchema>;

/** `POST /v1/drills/answers`: what the button of a message says, without signing in. */
export const answerDrillSchema = z.strictObject({ receipt: z.string().max(200) });
export const answeredDrillSchema = z.object({ name: z.string(), person: z.string(), after_s: z.number() });
