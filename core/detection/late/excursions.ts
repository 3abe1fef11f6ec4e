/** Excursions found in late readings, and which stretches of time people already know about. */
import { isSeverityAtLeast } from '../../notifications/route-match.ts';
import type { HoldingRule, RuleState } from '../engine/evaluate.ts';
import type { NumericReading, RuleTransition } from '../engine/reading-evaluation.ts';
import { inUnitOf } from '../rules/rule-unit.ts';

/** An alert that late readings have raised and that nobody has been told about. Times are by the device's clock. */
export interface Excursion {
  /** When the limit was crossed. */
  readonly sinceUs: number;
  /** The raise, with the worst severity and the most extreme reading so far. */
  readonly peak: RuleTransition;
  /** The raise, with the current severity. */
  readonly current: RuleTransition;
}

/** An excursion that was over when it became known. */
export interface PastAlert {
  readonly sinceUs: number;
  readonly raised: RuleTransition;
  readonly cleared: RuleTransition;
}

type Span = readonly [fromUs: number, toUs: number];

/** Prevents a second report when readings are uploaded again. */
export interface Reported {
  /** Of the latest live and past alerts. */
  readonly spans: readonly Span[];
  /** Of the active live alert. */
  readonly activeSinceUs?: number | undefined;
}

export const NOTHING_REPORTED: Reported = { spans: [] };
const MAX_SPANS = 16;

/** @param before the state before the raise */
export function beginExcursion(rule: HoldingRule, before: RuleState, raised: RuleTransition): Excursion {
  const metrics = before.kind === 'absence' ? [] : Object.values(before.metrics);
  const crossings = metrics.map(({ beyondSinceUs = Infinity }) => beyondSinceUs);
  const sinceUs = Math.min(raised.atUs - Math.round(rule.duration_s * 1e6), ...crossings);
  return { sinceUs, peak: raised, current: raised };
}

export function updateExcursion(excursion: Excursion, updated: RuleTransition): Excursion {
  const current = { ...updated, kind: 'raised', atUs: excursion.peak.atUs } as const;
  return {
    ...excursion,
    current,
    peak: isSeverityAtLeast(excursion.peak.severity, updated.severity) ? excursion.peak : current,
  };
}

/** Keeps the most extreme value as the evidence of a threshold rule. */
export function withReading(rule: HoldingRule, excursion: Excursion, given: NumericReading): Excursion {
  const { peak } = excursion;
  const [known] = peak.evidence.readings;
  const reading = inUnitOf(rule, given);
  if (rule.kind !== 'threshold' || known === undefined || reading === undefined) return excursion;
  const excess = (value: number): number =>
    rule.when === 'beyond' ? Math.abs(value) : rule.when === 'above' ? value : -value;
  if (excess(reading.value) <= excess(known.value)) return excursion;
  const { device, metric, timeUs, value } = reading;
  const evidence = { ...peak.evidence, readings: [{ device, metric, time_us: timeUs, value }] };
  return { ...excursion, peak: { ...peak, evidence } };
}

export function isReported({ spans, activeSinceUs = Infinity }: Reported, [fromUs, toUs]: Span): boolean {
  return toUs >= activeSinceUs || spans.some((span) => fromUs <= span[1] && toUs >= span[0]);
}

export function addSpan(reported: Reported, span: Span): Reported {
  return { ...reported, spans: [...reported.spans, span].slice(-MAX_SPANS) };
}

export function endActive(reported: Reported, atUs: number): Reported {
  const { spans, activeSinceUs } = reported;
  return activeSinceUs === undefined ? reported : addSpan({ spans }, [activeSinceUs, Math.max(activeSinceUs, atUs)]);
}
