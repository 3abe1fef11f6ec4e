/**
 * A deviation rule compares the deviation of a metric, or of the vector magnitude of several, from its baseline with the
 * rule's limits. See signal/baseline.ts for the two measures and hysteresis.ts for the state machine.
 *
 *   one sample ──▶ spike removal ──▶ high-pass ──▶ magnitude ──▶ STA/LTA or z-score ──▶ hysteresis
 *
 * A sample is one reading of each metric at the same time: see signal/align-axes.ts. A reading that is not newer than
 * the last sample is ignored.
 */
import { fullReadingRange, ReadingColumns, type ReadingRange } from '../state/reading-columns.ts';
import type { ConditionEvaluation, NumericReading, RangeEvaluation } from '../state/reading-evaluation.ts';
import type { DeviationRule } from '../rules/rule.ts';
import { isAccelerationName } from '../signal/acceleration-name.ts';
import { BaselineTracker, type Baseline } from '../signal/baseline.ts';
import { BurstTracker, type BurstState } from '../signal/burst.ts';
import { InputFilter, type InputFilterState } from '../signal/input-conditioning.ts';
import { Hysteresis, isNewerReading, ownProperty, type HysteresisState } from '../state/hysteresis.ts';
import type { ConditionKind } from './condition-kind.ts';

export interface DeviationState extends HysteresisState {
  readonly kind: 'deviation';
  /** The incomplete sample: readings of the newest time, while other metrics are still missing. */
  readonly gathered?: PartialSample | undefined;
  /** Input filter state, by metric. */
  readonly inputs: Readonly<Record<string, InputFilterState>>;
  readonly baseline?: Baseline | undefined;
  readonly burst?: BurstState | undefined;
}

interface PartialSample {
  readonly timeUs: number;
  readonly values: Readonly<Record<string, number>>;
}

/** Key of a deviation rule's single measure in `metrics`. */
export const DEVIATION_METRIC_KEY = 'deviation';
/** Values are clamped to this, so that their squares stay finite and the state can be written as JSON. */
const MAX_VALUE = 1e100;
/** Readings of different axes that are further apart are not one sample. */
export const MAX_AXIS_SKEW_US = 50_000;
const MEASURES = [DEVIATION_METRIC_KEY];

const withoutSample = (state: DeviationState): DeviationState => ({ ...state, gathered: undefined });

export const DEVIATION: ConditionKind<DeviationRule, DeviationState> = {
  initialState: (raised) => ({ kind: 'deviation', raised, metrics: {}, inputs: {} }),
  inputsOf: (rule) => rule.scope.metrics,
  measureNamesOf: (rule) => rule.scope.metrics,
  limitsOf: (rule) => rule,
  evaluate: (rule, before, reading, _surroundings, reachedUs) =>
    evaluateDeviationReading(rule, before, reading, reachedUs),
  evaluateRange: (rule, before, range) =>
    before.gathered === undefined ? evaluateDeviation(rule, before, range) : undefined,
  withoutHistory: (state) => ({ ...state, inputs: {}, gathered: undefined, baseline: undefined, burst: undefined }),
  withoutWaiting: withoutSample,
  withoutTimes: withoutSample,
};

const clamp = (value: number): number => Math.max(-MAX_VALUE, Math.min(MAX_VALUE, value));

/** The distinct metrics of a rule, in the order in which a sample lists them. */
export function axesOf({ scope: { metrics } }: DeviationRule): readonly string[] {
  return metrics.every((metric, index) => metrics.indexOf(metric) === index) ? metrics : [...new Set(metrics)];
}

/** A step is a sensor fault only in ground acceleration. In a pressure or a level, it may be the event. */
function ignoresSteps({ emits, highpass_hz: cutOffHz, spike_s: spikeS, scope }: DeviationRule): boolean {
  return emits === 'trigger' && cutOffHz !== undefined && spikeS > 0 && scope.metrics.every(isAccelerationName);
}

/**
 * Evaluates complete samples, each a reading of every axis in turn, up to and including the first that raises or clears
 * the condition, updates a trigger, or reaches `stopUs`. Stops before a sample that is not newer than the previous one;
 * undefined if that is the first.
 */
function evaluateDeviation(
  rule: DeviationRule,
  before: DeviationState,
  { readings, from, to, stopUs }: ReadingRange,
): RangeEvaluation<DeviationState> | undefined {
  const { metrics } = rule.scope;
  const axes = axesOf(rule);
  if (from % axes.length !== 0) return undefined;
  const { timesUs, values, device } = readings;
  const stepNoiseFloor = ignoresSteps(rule) ? rule.noise_floor : undefined;
  const channels = metrics.map((metric) => ({
    metric,
    axis: axes.indexOf(metric),
    filter: new InputFilter(rule.highpass_hz, ownProperty(before.inputs, metric), stepNoiseFloor),
  }));
  const baseline = new BaselineTracker(rule, before.baseline);
  const hysteresis = new Hysteresis(rule, before, MEASURES);
  const tracker = hysteresis.trackerOf(DEVIATION_METRIC_KEY);
  const burst = new BurstTracker(rule, before.burst);
  let next = from;
  while (next < to) {
    const timeUs = timesUs[next] ?? 0;
    if (timeUs <= tracker.newestUs || timeUs === baseline.atUs) break;
    baseline.rewindTo(timeUs);
    const elapsedS = Number.isNaN(baseline.atUs) ? 0 : (timeUs - baseline.atUs) / 1e6;
    // Peak to peak.
    const maxStep = 2 * baseline.maxAmplitude;
    let output = 0;
    let energy = 0;
    for (const { axis, filter } of channels) {
      output = filter.add(clamp(values[next + axis] ?? 0), maxStep, elapsedS);
      energy += output ** 2;
    }
    const amplitude = channels.length === 1 ? output : Math.sqrt(energy);
    const deviation = baseline.add(amplitude, timeUs);
    const hasChanged = hysteresis.add(tracker, timeUs, baseline.isSettled ? deviation : NaN);
    if (!baseline.isSettled || (!hysteresis.raised && !Number.isNaN(tracker.withinSinceUs))) burst.end();
    else burst.add(timeUs, Math.abs(amplitude), hysteresis.raised, hasChanged);
    next += axes.length;
    if (hasChanged || burst.hasGrown || timeUs >= stopUs) break;
  }
  if (next === from) return undefined;

  const inputs: Record<string, InputFilterState> = {};
  for (const { metric, filter } of channels) inputs[metric] = filter.state;
  const { newestUs: timeUs } = tracker;
  const value = baseline.isSettled ? tracker.value : undefined;
  const last = next - axes.length;
  return {
    state: {
      kind: 'deviation',
      raised: hysteresis.raised,
      metrics: hysteresis.metrics,
      breach: hysteresis.breach,
      inputs,
      baseline: baseline.state,
      burst: burst.state,
    },
    measured: {
      measure: { metric: DEVIATION_METRIC_KEY, timeUs, value },
      names: MEASURES,
      readings: () =>
        channels.map(({ metric, axis }) => ({ device, metric, timeUs, value: clamp(values[last + axis] ?? 0) })),
      computedValue: value,
      burst: burst.latest,
      isStronger: burst.hasGrown,
    },
    next,
  };
}

const sample = new ReadingColumns();

/**
 * Collects single readings into a sample, and evaluates it once it is complete.
 *
 * @param reachedUs an incomplete sample dated after this time is implausible, and is replaced by the reading
 */
function evaluateDeviationReading(
  rule: DeviationRule,
  before: DeviationState,
  reading: NumericReading,
  reachedUs: number,
): ConditionEvaluation<DeviationState> {
  const gathered = gather(before, reading, reachedUs, skewUsOf(rule, before));
  if (gathered === undefined) return { state: before };
  const axes = axesOf(rule);
  if (!axes.every((metric) => Object.hasOwn(gathered.values, metric))) return { state: { ...before, gathered } };
  sample.reset({ device: reading.device, metrics: axes, units: [], positions: [] });
  for (const [axis, metric] of axes.entries()) sample.push(axis, gathered.timeUs, gathered.values[metric] ?? 0);
  return evaluateDeviation(rule, before, fullReadingRange(sample)) ?? { state: before };
}

/** Readings from the reorder buffer are sorted but not aligned: those within half a sample interval form one sample. */
function skewUsOf({ lateness_s: latenessS }: DeviationRule, { gathered, baseline }: DeviationState): number {
  if (latenessS === 0 || gathered === undefined) return 0;
  return Math.max(0, Math.min(MAX_AXIS_SKEW_US, (gathered.timeUs - (baseline?.atUs ?? -Infinity)) / 2 - 1));
}

/** Adds the reading to the incomplete sample. Undefined for a duplicate or out-of-order reading. */
function gather(
  before: DeviationState,
  { metric, timeUs, value: given }: NumericReading,
  reachedUs: number,
  skewUs: number,
): PartialSample | undefined {
  const value = clamp(given);
  if (!isNewerReading(before, { metric: DEVIATION_METRIC_KEY, timeUs }) || timeUs === before.baseline?.atUs)
    return undefined;
  const { gathered } = before;
  if (
    gathered === undefined ||
    timeUs > gathered.timeUs + (Object.hasOwn(gathered.values, metric) ? 0 : skewUs) ||
    gathered.timeUs > Math.max(timeUs, reachedUs)
  ) {
    return { timeUs, values: { [metric]: value } };
  }
  if (timeUs < gathered.timeUs || Object.hasOwn(gathered.values, metric)) return undefined;
  return { timeUs: gathered.timeUs, values: { ...gathered.values, [metric]: value } };
}
