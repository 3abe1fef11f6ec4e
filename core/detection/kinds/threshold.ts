/**
 * A threshold rule compares each reading's value with its limits: see hysteresis.ts for the state machine. A reading
 * that is not newer than the previous one of its metric is ignored.
 */
import { fullReadingRange, ReadingColumns, type ReadingRange } from '../state/reading-columns.ts';
import type { RangeEvaluation } from '../state/reading-evaluation.ts';
import { convertToRuleUnit } from '../rules/rule-unit.ts';
import type { ThresholdRule } from '../rules/rule.ts';
import { Hysteresis, type HysteresisState, type MetricHysteresisTracker } from '../state/hysteresis.ts';
import type { ConditionKind } from './condition-kind.ts';

export interface ThresholdState extends HysteresisState {
  readonly kind: 'threshold';
}

const single = new ReadingColumns();

export const THRESHOLD: ConditionKind<ThresholdRule, ThresholdState> = {
  initialState: (raised) => ({ kind: 'threshold', raised, metrics: {} }),
  inputsOf: (rule) => rule.scope.metrics,
  measureNamesOf: (rule) => rule.scope.metrics,
  limitsOf: (rule) => rule,
  evaluate: (rule, before, reading) =>
    evaluateThreshold(rule, before, fullReadingRange(single.load([reading]))) ?? { state: before },
  evaluateRange: evaluateThreshold,
  measureHeld: (rule, held) => convertToRuleUnit(rule, { ...held, device: '' })?.value,
  convertMeasure: (value, converter) => converter.convert(value),
};

/**
 * Evaluates readings up to and including the first that raises or clears the condition, or reaches `stopUs`. Stops
 * before a reading that is not newer than the previous one of its metric; undefined if that is the first.
 */
function evaluateThreshold(
  rule: ThresholdRule,
  before: ThresholdState,
  { readings, from, to, stopUs }: ReadingRange,
): RangeEvaluation<ThresholdState> | undefined {
  const { metrics: names } = rule.scope;
  const { metricIds, timesUs, values } = readings;
  const hysteresis = new Hysteresis(rule, before, names);
  const trackers: MetricHysteresisTracker[] = [];
  let next = from;
  while (next < to) {
    const tracker = (trackers[metricIds[next] ?? 0] ??= hysteresis.trackerOf(readings.metricAt(next)));
    const timeUs = timesUs[next] ?? 0;
    if (timeUs <= tracker.newestUs) break;
    const hasChanged = hysteresis.add(tracker, timeUs, values[next] ?? 0);
    next += 1;
    if (hasChanged || timeUs >= stopUs) break;
  }
  if (next === from) return undefined;
  const last = readings.at(next - 1);
  return {
    state: { kind: 'threshold', raised: hysteresis.raised, metrics: hysteresis.metrics, breach: hysteresis.breach },
    measured: { measure: last, names, readings: () => [last] },
    next,
    latest: names.length === 1 ? undefined : hysteresis.latestMeasures,
  };
}
