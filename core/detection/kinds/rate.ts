/**
 * A rate rule compares a metric's change per second with its limits: see hysteresis.ts for the state machine.
 *
 * The change is measured from a reference: the newest retained reading that is at least `over_s` older. The rate is
 * unknown, and neither raises nor clears, while there is no reference or it is more than twice that old, as after a gap.
 *
 *       retained:  ▮  ·  ▮  ·  ▮  ·  ▮  ·  ▮       one reading per eighth of over_s
 *                  └─ reference             └─ evaluated
 *                  ◀──── over_s … 2 over_s ────▶
 *
 * A counter's decrease is a reset, whose duration and drop are excluded. The rate is unknown if resets take up most of
 * the window. A reading that is not newer than the previous one of its metric is ignored.
 */
import type { ConditionEvaluation, NumericReading } from '../engine/reading-evaluation.ts';
import type { RateRule } from '../rules/rule.ts';
import { advanceHysteresis, isNewerReading, ownProperty, type HysteresisState } from './hysteresis.ts';

/**
 * A reading's time (Unix microseconds) and value. For a counter, also the cumulative duration and drop of its resets.
 */
export type RateSample = readonly [timeUs: number, value: number, restartsUs?: number, fallen?: number];

export interface RateState extends HysteresisState {
  readonly kind: 'rate';
  /** Reference candidates by metric, oldest first. At most ten, or temporarily more after `over_s` was increased. */
  readonly samples: Readonly<Record<string, readonly RateSample[]>>;
  /** For counters: the newest reading of each metric, whether or not it is in `samples`. */
  readonly newest?: Readonly<Record<string, RateSample>> | undefined;
}

/** Kept small, because the samples are written with every checkpoint. */
const SAMPLES_PER_WINDOW = 8;
/** Maximum age of the reference, as a multiple of `over_s`. */
const MAX_REFERENCE_AGE = 2;
/** Fraction of `over_s` that must remain after counter resets are excluded. */
const MIN_COUNTED_FRACTION = 1 / 2;

export function evaluateRate(
  rule: RateRule,
  before: RateState,
  reading: NumericReading,
): ConditionEvaluation<RateState> {
  if (!isNewerReading(before, reading)) return { state: before };
  const { metric, timeUs, value } = reading;
  const overUs = Math.round(rule.over_s * 1e6);
  const known = earlierSamples(ownProperty(before.samples, metric) ?? [], timeUs);
  const sample: RateSample =
    rule.counter === true
      ? counterSample(ownProperty(before.newest ?? {}, metric) ?? known.at(-1), timeUs, value)
      : [timeUs, value];
  const needed = neededSamples(known, timeUs, overUs);
  const reference = referenceOf(needed, timeUs, overUs);
  const rate = reference === undefined ? undefined : ratePerS(reference, sample, overUs);
  const measure = { metric, timeUs, value: rate };
  const { metrics: names } = rule.scope;
  const state: RateState = {
    kind: 'rate',
    ...advanceHysteresis(rule, before, measure, names),
    samples: { ...before.samples, [metric]: withReading(needed, sample, overUs) },
    ...(rule.counter === true && { newest: { ...before.newest, [metric]: sample } }),
  };
  const compared = (): readonly NumericReading[] => {
    const [fromUs, from] = reference ?? [timeUs, value];
    return [{ ...reading, timeUs: fromUs, value: from }, reading];
  };
  return { state, measured: { measure, names, readings: compared, computedValue: rate } };
}

/** Drops samples that were dated in the future, which cannot serve as a reference. */
function earlierSamples(samples: readonly RateSample[], nowUs: number): readonly RateSample[] {
  return (samples.at(-1)?.[0] ?? -Infinity) < nowUs ? samples : samples.filter(([timeUs]) => timeUs < nowUs);
}

/** Drops samples older than the current reference. */
function neededSamples(samples: readonly RateSample[], nowUs: number, overUs: number): readonly RateSample[] {
  const first = samples.findLastIndex(([timeUs]) => nowUs - timeUs >= overUs);
  return first <= 0 ? samples : samples.slice(first);
}

function referenceOf([oldest]: readonly RateSample[], nowUs: number, overUs: number): RateSample | undefined {
  if (oldest === undefined) return undefined;
  const ageUs = nowUs - oldest[0];
  return ageUs >= overUs && ageUs <= MAX_REFERENCE_AGE * overUs ? oldest : undefined;
}

function withReading(samples: readonly RateSample[], reading: RateSample, overUs: number): readonly RateSample[] {
  const newest = samples.at(-1);
  return newest !== undefined && reading[0] - newest[0] < overUs / SAMPLES_PER_WINDOW ? samples : [...samples, reading];
}

/** Accumulates counter resets: any decrease is treated as a reset. */
function counterSample(before: RateSample | undefined, timeUs: number, value: number): RateSample {
  const [beforeUs, beforeValue, restartsUs = 0, fallen = 0] = before ?? [timeUs, value];
  return value < beforeValue
    ? [timeUs, value, restartsUs + timeUs - beforeUs, fallen + beforeValue - value]
    : [timeUs, value, restartsUs, fallen];
}

/** The rate, clamped to a finite number for JSON. Undefined if too little time remains after excluding resets. */
function ratePerS(reference: RateSample, newest: RateSample, overUs: number): number | undefined {
  const [fromUs, from, earlierUs = 0, earlier = 0] = reference;
  // Samples of gauges, and samples from before the rule became a counter, have no reset fields.
  const [toUs, to, restartsUs = earlierUs, fallen = earlier] = newest;
  const countedUs = toUs - fromUs - (restartsUs - earlierUs);
  if (countedUs < overUs * MIN_COUNTED_FRACTION) return undefined;
  const rate = (to - from + (fallen - earlier)) / (countedUs / 1e6);
  return Math.max(-Number.MAX_VALUE, Math.min(Number.MAX_VALUE, rate));
}
