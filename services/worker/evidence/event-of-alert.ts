import { z } from 'zod';
import type { Evidence } from '../../../core/alerts/alert.ts';
import { quorumRuleSchema, type QuorumRule } from '../../../core/detection/rules/rule.ts';
import type { Position } from '../../../core/geo/position.ts';
import type { StoredAlert } from '../../../control/alerting/alerts/stored-alert.ts';
import type { Span } from './measured.ts';

interface Vote {
  readonly device: string;
  readonly ms: number;
}

/** What a quorum has found, as far as its newest transition tells. Times are Unix milliseconds. */
export interface QuorumFound {
  readonly rule: QuorumRule;
  readonly centre: Position;
  readonly origin: Evidence['origin'];
  /** By onset. */
  readonly votes: readonly Vote[];
  readonly span: Span;
}

const BEFORE_MS = 10_000;
const AFTER_MS = 20_000;
const SHORTEST_MS = 60_000;
const LONGEST_MS = 300_000;

/** Undefined for what a single device has found, and for a rule that this version cannot read. */
export function findQuorum({
  rule: definition,
  rule_kind: kind,
  evidence,
  lat,
  lon,
}: StoredAlert): QuorumFound | undefined {
  if (kind !== 'quorum') return undefined;
  const rule = quorumRuleSchema.safeParse({ ...Object(definition), version: evidence.rule_version }).data;
  const votes = evidence.readings
    .map(({ device, time_us: timeUs }) => ({ device, ms: timeUs / 1000 }))
    .sort((a, b) => a.ms - b.ms);
  const { origin } = evidence;
  const centre = origin ?? (lat === null || lon === null ? undefined : { lat, lon });
  const [first, last] = [votes[0], votes.at(-1)];
  if (rule === undefined || centre === undefined || first === undefined || last === undefined) return undefined;
  const fromMs = (origin === undefined ? first.ms : Math.min(first.ms, origin.time_us / 1000)) - BEFORE_MS;
  const longMs = Math.min(LONGEST_MS, Math.max(SHORTEST_MS, last.ms + AFTER_MS - fromMs));
  return { rule, centre, origin, votes, span: { fromMs, toMs: fromMs + longMs } };
}

const scopeSchema = z.looseObject({ scope: z.looseObject({ metrics: z.array(z.string()).optional() }).optional() });

/** The metrics that a rule about readings looks at. */
export const metricsOf = (definition: unknown): readonly string[] =>
  scopeSchema.safeParse(definition).data?.scope?.metrics ?? [];
