/** Limit excursions found in late readings, and the periods that have already been reported. */
import { isSeverityAtLeast } from '../../notifications/route-match.ts';
import type { ConditionRule } from '../kinds/condition-kinds.ts';
import { hasTrait } from '../rules/rule-kinds.ts';
import type { HysteresisState, MetricHysteresisState } from '../state/hysteresis.ts';
import type { RuleTransition } from '../state/reading-evaluation.ts';

/** An alert that late readings have raised and that has not been published. Times are by the device's clock. */
export interface LateExcursion {
  /** When the limit was crossed. */
  readonly sinceUs: number;
  /** The `raised` transition, with the highest severity so far. */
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

export const metricsOf = ({ metrics }: HysteresisState): readonly MetricHysteresisState[] => Object.values(metrics);

export function beginExcursion(raised: RuleTransition): LateExcursion {
  return { sinceUs: raised.evidence.since_us ?? raised.atUs, peak: raised, current: raised };
}

export function updateExcursion(excursion: LateExcursion, updated: RuleTransition): LateExcursion {
  const { since_us: sinceUs, side } = excursion.current.evidence;
  const evidence = { ...updated.evidence, since_us: sinceUs, side };
  const { atUs, pausedUs } = excursion.peak;
  const current = { ...updated, kind: 'raised', atUs, pausedUs, evidence } as const;
  return {
    ...excursion,
    current,
    peak: isSeverityAtLeast(excursion.peak.severity, updated.severity) ? excursion.peak : current,
  };
}

/** A withheld raise is published with the peak that the upload has shown since. */
export function withPeak(raised: RuleTransition, peak: RuleTransition['evidence']['peak']): RuleTransition {
  return peak === undefined ? raised : { ...raised, evidence: { ...raised.evidence, peak } };
}

/** If the peak is a reading, it is also the reading that a past alert shows. */
export function toPastAlert(rule: ConditionRule, excursion: LateExcursion, cleared: RuleTransition): PastAlert {
  const { peak } = cleared.evidence;
  const device = excursion.peak.evidence.readings[0]?.device;
  let raised = withPeak(excursion.peak, peak);
  if (peak !== undefined && device !== undefined && !hasTrait(rule, 'computesMeasure'))
    raised = { ...raised, evidence: { ...raised.evidence, readings: [{ device, ...peak }] } };
  const atUs = Math.max(raised.atUs, cleared.atUs);
  return { sinceUs: excursion.sinceUs, raised, cleared: { ...cleared, atUs, severity: raised.severity } };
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
