/**
 * A deviation rule compares how far a metric, or the magnitude of the vector of several, is from what it was with its limits:
 * see baseline.ts for the two measures and hysteresis.ts for the state machine.
 *
 *   readings of one time ──▶ without spikes ──▶ high-pass ──▶ magnitude ──▶ STA/LTA or z-score ──▶ hysteresis
 *
 * Several metrics make a sample when all of them have a reading of the same time: see align-axes.ts. A reading that is not newer than the newest
 * sample changes nothing, nor does a second one of a metric and time.
 *
 * A burst begins when the measure leaves the clear limit. Its onset is when a seismic phase arrived, better than when the
 * limit was reached.
 */
import { baselineAt, largestAmplitude, magnitudeOf, measureDeviation, type Baseline } from '../signal/baseline.ts';
import { conditionInput, type InputState } from '../signal/input-conditioning.ts';
import { isNewerReading, applyMeasure, ownProperty, type HysteresisState } from './hysteresis.ts';
import type { Burst, KindEvaluation, NumericReading } from '../engine/reading-evaluation.ts';
import type { DeviationRule } from '../rules/rule.ts';

export interface DeviationState extends HysteresisState {
  readonly kind: 'deviation';
  /** The incomplete sample: readings of the newest time, while other metrics are still missing. */
  readonly gathered?: PartialSample | undefined;
  /** Input filter state, by metric. */
  readonly inputs: Readonly<Record<string, InputState>>;
  readonly baseline?: Baseline | undefined;
  readonly burst?: (Burst & { readonly reported?: number | undefined }) | undefined;
}

interface PartialSample {
  readonly timeUs: number;
  readonly values: Readonly<Record<string, number>>;
}

/** Key of a deviation rule's single measure in `metrics`. */
export const DEVIATION_MEASURE = 'deviation';
/** Values are clamped to this, so that their squares stay finite and the state can be written as JSON. */
export const MAX_VALUE = 1e100;
/** Readings of different axes that are further apart are not one sample. */
export const MAX_AXIS_SKEW_US = 50_000;
const MEASURES = [DEVIATION_MEASURE];
/** Maximum time from an onset to the crossing of the limit, in short windows. */
const MAX_ONSET_WINDOWS = 4;
/** A trigger is updated when its peak has grown by this factor. */
const UPDATE_GROWTH = 1.5;

/** @param reachedUs an incomplete sample dated after this time is implausible, and is replaced by the reading */
export function evaluateDeviation(
  rule: DeviationRule,
  before: DeviationState,
  reading: NumericReading,
  reachedUs: number,
): KindEvaluation<DeviationState> {
  const gathered = gather(before, reading, reachedUs, skewUsOf(rule, before));
  if (gathered === undefined) return { state: before };
  if (!rule.scope.metrics.every((metric) => Object.hasOwn(gathered.values, metric))) {
    return { state: { ...before, gathered } };
  }
  return evaluateSample(rule, before, gathered, reading.device);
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
  const value = Math.max(-MAX_VALUE, Math.min(MAX_VALUE, given));
  if (!isNewerReading(before, { metric: DEVIATION_MEASURE, timeUs }) || timeUs === before.baseline?.atUs)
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

function evaluateSample(
  rule: DeviationRule,
  before: DeviationState,
  { timeUs, values }: PartialSample,
  device: string,
): KindEvaluation<DeviationState> {
  const { metrics } = rule.scope;
  const known = baselineAt(before.baseline, timeUs);
  const elapsedS = known === undefined ? 0 : (timeUs - known.atUs) / 1e6;
  // Peak to peak.
  const largestStep = 2 * largestAmplitude(rule, known);
  const conditioning = { largestStep, highpass_hz: rule.highpass_hz };
  const inputs: Record<string, InputState> = {};
  const outputs = metrics.map((metric) => {
    const { state, output } = conditionInput(
      conditioning,
      ownProperty(before.inputs, metric),
      values[metric] ?? 0,
      elapsedS,
    );
    inputs[metric] = state;
    return output;
  });
  const amplitude = magnitudeOf(outputs.length, (axis) => outputs[axis] ?? 0);
  const { baseline, value } = measureDeviation(rule, known, amplitude, timeUs);
  const measure = { metric: DEVIATION_MEASURE, timeUs, value };
  const judged = applyMeasure(rule, before, measure, MEASURES);
  const burst = value === undefined ? undefined : nextBurst(rule, judged, before, timeUs, Math.abs(amplitude));
  const isTold = judged.raised !== before.raised;
  const isToldAgain = !isTold && judged.raised && rule.emits === 'trigger' && hasGrown(burst);
  const state: DeviationState = {
    kind: 'deviation',
    ...judged,
    inputs,
    baseline,
    burst: burst !== undefined && judged.raised && (isTold || isToldAgain) ? { ...burst, reported: burst.peak } : burst,
  };
  const told = burst ?? before.burst;
  return {
    state,
    measured: {
      measure,
      names: MEASURES,
      readings: () => metrics.map((metric) => ({ device, metric, timeUs, value: values[metric] ?? 0 })),
      computedValue: value,
      burst: told && { onsetUs: told.onsetUs, peak: told.peak },
      isStronger: isToldAgain,
    },
  };
}

function nextBurst(
  rule: DeviationRule,
  judged: HysteresisState,
  { burst }: DeviationState,
  timeUs: number,
  amplitude: number,
): DeviationState['burst'] {
  const isQuiet = ownProperty(judged.metrics, DEVIATION_MEASURE)?.withinSinceUs !== undefined;
  if (isQuiet && !judged.raised) return undefined;
  if (burst === undefined) return { onsetUs: timeUs, peak: amplitude };
  const onsetUs = Math.min(burst.onsetUs, timeUs);
  const grown = { ...burst, onsetUs, peak: Math.max(amplitude, burst.peak) };
  if (judged.raised || rule.short_s === undefined) return grown;
  // The measure may stay between the limits for a long time before an unrelated signal crosses the limit.
  const earliestUs = timeUs - MAX_ONSET_WINDOWS * rule.short_s * 1e6;
  return grown.onsetUs >= earliestUs ? grown : { ...grown, onsetUs: Math.round(earliestUs) };
}

function hasGrown(burst: DeviationState['burst']): boolean {
  return burst?.reported !== undefined && burst.peak >= burst.reported * UPDATE_GROWTH;
}
