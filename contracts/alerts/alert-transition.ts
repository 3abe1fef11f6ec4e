import { z } from 'zod';
import {
  capStatusSchema,
  endCauseSchema,
  endReasonSchema,
  evidenceSchema,
  severitySchema,
  transitionKindSchema,
} from '../../core/alerts/alert.ts';
import { recurrenceFieldsSchema } from '../../core/alerts/recurrence.ts';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';

/** Field of a Redis stream entry that holds the transition as JSON. The entry id is the cursor. */
export const TRANSITION_FIELD = 'transition';
/** Maximum age at which a transition is still notified, for example after a notifier outage. */
export const MAX_NOTIFICATION_AGE_MS = 24 * 3_600_000;

export const transitionSchema = z.object({
  alert_id: z.string(),
  rule: z.string(),
  rule_kind: z.string(),
  subject: z.string(),
  /** Starts at 1 when the alert is raised and increases with each transition. */
  version: z.int().positive(),
  kind: transitionKindSchema,
  severity: severitySchema,
  status: capStatusSchema,
  headline: z.string(),
  /** Event time of the cause, in Unix microseconds. */
  at_us: z.int(),
  /** When the platform decided the transition, in Unix microseconds. */
  decided_us: z.int(),
  /** Who caused the transition: `detection` or `operator:<name>`. */
  actor: z.string(),
  incident: z.string().optional().describe("The id of the incident's first alert. Absent before release 0.7.0"),
  follows: z.string().optional().describe('The id of the alert that this one takes over or continues'),
  ...recurrenceFieldsSchema.shape,
  end_reason: endReasonSchema.optional().describe('Why the alert ended. Only on its last transition'),
  end_cause: endCauseSchema.optional().describe('Why the alert ended. Only in the public view, which hides the actor'),
  /** Who acknowledged the alert. Repeated in all later transitions. */
  acknowledged_by: z.string().optional(),
  /** When the acknowledgement expires, in Unix microseconds. If absent, it lasts until the alert ends. */
  acknowledged_until_us: z.int().optional(),
  note: z.string().optional(),
  position: z.object({ lat: z.number(), lon: z.number() }).nullable(),
  zones: z.array(z.string()),
  evidence: evidenceSchema,
});
export type Transition = z.infer<typeof transitionSchema>;

/** Stream entry field with an operator's audit context. Never published: it contains an IP address. */
export const AUDIT_CONTEXT_FIELD = 'asked';

const auditContextSchema = z.object({
  via: z.enum(['cli', 'api', 'worker']),
  from: z.string().nullable(),
  role: z.enum(['viewer', 'operator', 'admin']),
});
export type TransitionAuditContext = z.infer<typeof auditContextSchema>;

export function parseTransitionAuditContext(json: string): TransitionAuditContext {
  return auditContextSchema.parse(JSON.parse(json));
}

export function parseTransition(json: string): Transition | undefined {
  return parseJsonWithSchema(transitionSchema, json);
}

/**
 * A transition as published over Redis Pub/Sub. `previous` is the cursor of the preceding entry, which lets subscribers
 * detect a missed message.
 */
export const publishedTransitionSchema = transitionSchema.extend({
  type: z.literal('alert'),
  cursor: z.string(),
  previous: z.string().optional(),
});
