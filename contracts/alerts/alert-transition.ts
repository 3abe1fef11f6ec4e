import { z } from 'zod';
import { capStatusSchema, evidenceSchema, severitySchema, transitionKindSchema } from '../../core/alerts/alert.ts';

/** One change in the life of an alert. In the stream: one field, `transition`; the entry id is the cursor. */
export const TRANSITION_FIELD = 'transition';
/** People are told of alerts for so long, should nobody have been there to tell them. */
export const TOLD_WITHIN_MS = 24 * 3_600_000;

export const transitionSchema = z.object({
  alert_id: z.string(),
  rule: z.string(),
  rule_kind: z.string(),
  subject: z.string(),
  /** 1 for raised, one more for each transition of this alert. */
  version: z.int().positive(),
  kind: transitionKindSchema,
  severity: severitySchema,
  status: capStatusSchema,
  headline: z.string(),
  /** Event time of what caused it, Unix microseconds. */
  at_us: z.int(),
  /** When the platform decided it, Unix microseconds. */
  decided_us: z.int(),
  /** `detection`, or `operator:<name>`. */
  actor: z.string(),
  /** That somebody looks after it, from that transition on. */
  acknowledged_by: z.string().optional(),
  /** From when on somebody is needed again, Unix microseconds; without it whoever looks after it does so to the end. */
  acknowledged_until_us: z.int().optional(),
  /** What an operator had to say. */
  note: z.string().optional(),
  position: z.object({ lat: z.number(), lon: z.number() }).nullable(),
  zones: z.array(z.string()),
  evidence: evidenceSchema,
});
export type Transition = z.infer<typeof transitionSchema>;

/**
 * Beside the transition of an operator, for the audit: by which way it was asked for. It is not published, because addresses are
 * nobody else's business.
 */
export const ASKED_FIELD = 'asked';

const askedSchema = z.object({
  via: z.enum(['cli', 'api', 'worker']),
  from: z.string().nullable(),
  role: z.enum(['viewer', 'operator', 'admin']),
});
export type Asked = z.infer<typeof askedSchema>;

export function parseAsked(json: string): Asked {
  return askedSchema.parse(JSON.parse(json));
}

export function parseTransition(json: string): Transition | undefined {
  try {
    const parsed = transitionSchema.safeParse(JSON.parse(json));
    return parsed.success ? parsed.data : undefined;
  } catch {
    return undefined;
  }
}

/**
 * What is published for a transition. `previous` is the cursor of the one before it in the stream, by which a listener sees
 * that it has missed something; workers of version 0.1 do not tell.
 */
export const publishedTransitionSchema = transitionSchema.extend({
  type: z.literal('alert'),
  cursor: z.string(),
  previous: z.string().optional(),
});
