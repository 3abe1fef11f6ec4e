import { z } from 'zod';
import type { Evidence } from '../../../core/alerts/alert.ts';
import { ANY_METRIC } from '../../../core/detection/rules/rule-parts.ts';
import { quorumRuleSchema, type QuorumRule } from '../../../core/detection/rules/rule.ts';
import type { Position } from '../../../core/geo/position.ts';
import { ignoringUnknownFields } from '../../../core/unknown-fields.ts';
import type { StoredAlert } from '../../../control/alerting/alerts/stored-alert.ts';
import type { TimeSpanMs } from './evidence-reader.ts';

interface Vote {
  readonly device: string;
  readonly ms: number;
}

/** The event detected by a quorum, according to its newest transition. Times are Unix milliseconds. */
export interface QuorumAlertEvent {
  readonly rule: QuorumRule;
  readonly centre: Position;
  readonly origin: Evidence['origin'];
  /** Station triggers, sorted by onset time. */
  readonly votes: readonly Vote[];
  readonly span: TimeSpanMs;
}

/** Extends the rule's radius to include stations that are too far away to count but still record the wave. */
export const RADIUS_FACTOR = 1.5;
const BEFORE_MS = 10_000;
const AFTER_MS = 20_000;
const MIN_SPAN_MS = 60_000;
const MAX_SPAN_MS = 300_000;

/**
 * Extracts the event of a quorum alert. Returns undefined for single-device alerts and for rules that this release
 * cannot parse.
 * @param storedMs as far as readings are stored, the span continues until the S wave has passed every listed station
 */
export function quorumEventOf(
  { rule: definition, rule_kind: kind, evidence, lat, lon }: StoredAlert,
  storedMs: number,
): QuorumAlertEvent | undefined {
  if (kind !== 'quorum') return undefined;
  const rule = ignoringUnknownFields(quorumRuleSchema).safeParse({
    ...Object(definition),
    version: evidence.rule_version,
  }).data;
  const votes = evidence.readings
    .map(({ device, time_us: timeUs }) => ({ device, ms: timeUs / 1000 }))
    .sort((a, b) => a.ms - b.ms);
  const { origin } = evidence;
  const centre = origin ?? (lat === null || lon === null ? undefined : { lat, lon });
  const [first, last] = [votes[0], votes.at(-1)];
  if (rule === undefined || centre === undefined || first === undefined || last === undefined) return undefined;
  const fromMs = (origin === undefined ? first.ms : Math.min(first.ms, origin.time_us / 1000)) - BEFORE_MS;
  const passedMs =
    origin && rule.wave ? origin.time_us / 1000 + (1000 * RADIUS_FACTOR * rule.within_m) / rule.wave.slow_m_s : 0;
  const toMs = Math.max(fromMs + MIN_SPAN_MS, last.ms + AFTER_MS, Math.min(storedMs, passedMs + AFTER_MS));
  return { rule, centre, origin, votes, span: { fromMs, toMs: Math.min(fromMs + MAX_SPAN_MS, toMs) } };
}

const scopeSchema = z.looseObject({ scope: z.looseObject({ metrics: z.array(z.string()).optional() }).optional() });

/** Returns the metric names in a rule definition's scope. */
export const ruleMetricNamesOf = (definition: unknown): readonly string[] =>
  scopeSchema.safeParse(definition).data?.scope?.metrics?.filter((name) => name !== ANY_METRIC) ?? [];
