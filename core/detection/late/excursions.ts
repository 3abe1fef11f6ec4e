/** Limit excursions found in late readings, and the periods that have already been reported. */
import { isSeverityAtLeast } from '../../notifications/route-match.ts';
import type { NumericReading, RuleTransition } from '../state/reading-evaluation.ts';
import type { ConditionRule, RuleState } from '../kinds/rule-state.ts';
import type { MetricHysteresisState } from '../state/hysteresis.ts';
import { isOnLowerSide } from '../rules/rule-limits.ts';
import { convertToRuleUnit } from '../rules/rule-unit.ts';

/** An alert that late readings have raised and that has not been published. Times are by the device's clock. */
export interface LateExcursion {
  /** When the limit was crossed. */
  readonly sinceUs: number;
  /** The `raised` transition, with the highest severity and the most extreme reading so far. */
  readonly peak: RuleTransition;
  /** The `raised` transition, with the current severity. */
  readonly current: RuleTransition;
}

/** An excursion that had already ended when its readings arrived. */
export interface PastAlert {
  readonly sinceUs: number;
  readonly raised: RuleTransition;
  readonly cleared: RuleTransition;
}

type Span = readonly [fromUs: number, toUs: number];

/** Periods already covered by an alert. Prevents a second report when readings are uploaded again. */
export interface AlertedPeriods {
  /** Periods of the most recent live and past alerts. */
  readonly spans: readonly Span[];
  /** Start of the active live alert. */
  readonly activeSinceUs?: number | undefined;
}

export const NO_ALERTED_PERIODS: AlertedPeriods = { spans: [] };
const MAX_SPANS = 16;

export const metricsOf = (state: RuleState): readonly MetricHysteresisState[] =>
  state.kind === 'absence' ? [] : Object.values(state.metrics);

/** @param before the rule's state before the alert was raised */
export function beginExcursion(rule: ConditionRule, before: RuleState, raised: RuleTransition): LateExcursion {
  const crossings = metricsOf(before).map(({ beyondSinceUs = Infinity }) => beyondSinceUs);
  const sinceUs = Math.min(raised.atUs - Math.round(rule.duration_s * 1e6), ...crossings);
  return { sinceUs, peak: raised, current: raised };
}

export function updateExcursion(excursion: LateExcursion, updated: RuleTransition): LateExcursion {
  const current = { ...updated, kind: 'raised', atUs: excursion.peak.atUs } as const;
  return {
    ...excursion,
    current,
    peak: isSeverityAtLeast(excursion.peak.severity, updated.severity) ? excursion.peak : current,
  };
}

/** For threshold rules, makes the most extreme reading the excursion's evidence. */
export function withExtremeReading(
  rule: ConditionRule,
  excursion: LateExcursion,
  given: NumericReading,
): LateExcursion {
  const { peak } = excursion;
  const [known] = peak.evidence.readings;
  const reading = convertToRuleUnit(rule, given);
  if (rule.kind !== 'threshold' || known === undefined || reading === undefined) return excursion;
  // The peak stays on the side of a range whose limit the evidence names.
  const isBelow = rule.when === 'below' || isOnLowerSide(rule, peak.evidence.limit ?? known.value);
  const excess = (value: number): number => (rule.when === 'beyond' ? Math.abs(value) : isBelow ? -value : value);
  if (excess(reading.value) <= excess(known.value)) return excursion;
  const { device, metric, timeUs, value } = reading;
  const evidence = { ...peak.evidence, readings: [{ device, metric, time_us: timeUs, value }] };
  return { ...excursion, peak: { ...peak, evidence } };
}

export function isPeriodAlerted({ spans, activeSinceUs = Infinity }: AlertedPeriods, [fromUs, toUs]: Span): boolean {
  // The reading that ends an excursion on one side of a range can start one on the other side.
  return toUs >= activeSinceUs || spans.some(([from, to]) => (fromUs < to || fromUs <= from) && toUs >= from);
}

export function addAlertedPeriod(reported: AlertedPeriods, span: Span): AlertedPeriods {
  return { ...reported, spans: [...reported.spans, span].slice(-MAX_SPANS) };
}

export function closeAlertedPeriod(reported: AlertedPeriods, atUs: number): AlertedPeriods {
  const { spans, activeSinceUs } = reported;
  return activeSinceUs === undefined
    ? reported
    : addAlertedPeriod({ spans }, [activeSinceUs, Math.max(activeSinceUs, atUs)]);
}
