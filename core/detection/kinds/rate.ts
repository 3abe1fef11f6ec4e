/**
 * A rate rule compares how much a metric changes in a second with its limits: see hysteresis.ts for the state machine.
 *
 * The change is that from an earlier reading, the reference, to the one evaluated. The reference is the newest of those kept
 * that is at least `over_s` older. While there is none, as in the first `over_s`, and when it is more than twice as old, as
 * after a gap, the rate is not known; such a reading raises nothing and clears nothing.
 *
 *       kept:      ▮  ·  ▮  ·  ▮  ·  ▮  ·  ▮       one in every eighth of over_s
 *                  └─ reference             └─ evaluated
 *                  ◀──── over_s … 2 over_s ────▶
 *
 * What a counter loses is a restart: how long that step took, and by how much it fell, count for nothing. Where most of the stretch
 * is such steps the rate is not known.
 *
 * A reading that is not newer than the newest of its metric changes nothing.
 */
import { isNews, judgeMeasure, ownOf, type HysteresisState } from './hysteresis.ts';
import type { Evaluation, NumericReading } from '../engine/reading-evaluation.ts';
import type { RateRule } from '../rules/rule.ts';

/** Unix microseconds, and the value then; of a counter also how long all restarts took until then, and by how much it fell in them. */
export type RateSample = readonly [timeUs: number, value: number, restartsUs?: number, fallen?: number];

export interface RateState extends HysteresisState {
  readonly kind: 'rate';
  /** By metric, oldest first: at most ten, more only until those of a shorter `over_s` have grown old. */
  readonly samples: Readonly<Record<string, readonly RateSample[]>>;
  /** Of counters, by metric: the newest reading, whether it is kept to compare with or not. */
  readonly newest?: Readonly<Record<string, RateSample>> | undefined;
}

/** They are written with every checkpoint. */
const SAMPLES_PER_STRETCH = 8;
/** A reference that is older says little about now. */
const OLDEST_REFERENCE = 2;
/** Part of the stretch that must be left without restarts. */
const LEAST_COUNTED = 1 / 2;

export function evaluateRate(rule: RateRule, before: RateState, reading: NumericReading): Evaluation<RateState> {
  if (!isNews(before, reading)) return { state: before };
  const { metric, timeUs, value } = reading;
  const overUs = Math.round(rule.over_s * 1e6);
  const known = earlierSamples(ownOf(before.samples, metric) ?? [], timeUs);
  const sample: RateSample =
    rule.counter === true ? count(ownOf(before.newest ?? {}, metric) ?? known.at(-1), timeUs, value) : [timeUs, value];
  const needed = neededSamples(known, timeUs, overUs);
  const reference = referenceOf(needed, timeUs, overUs);
  const rate = reference === undefined ? undefined : ratePerS(reference, sample, overUs);
  const measure = { metric, timeUs, value: rate };
  const { metrics: names } = rule.scope;
  const state: RateState = {
    kind: 'rate',
    ...judgeMeasure(rule, before, measure, names),
    samples: { ...before.samples, [metric]: withReading(needed, sample, overUs) },
    ...(rule.counter === true && { newest: { ...before.newest, [metric]: sample } }),
  };
  const compared = (): readonly NumericReading[] => {
    const [fromUs, from] = reference ?? [timeUs, value];
    return [{ ...reading, timeUs: fromUs, value: from }, reading];
  };
  return { state, measured: { measure, names, readings: compared, told: rate } };
}

/** One that was ahead of its time is no reference for those that come after it. */
function earlierSamples(samples: readonly RateSample[], nowUs: number): readonly RateSample[] {
  return (samples.at(-1)?.[0] ?? -Infinity) < nowUs ? samples : samples.filter(([timeUs]) => timeUs < nowUs);
}

/** Time goes on: what is older than the reference of now is no reference any more. */
function neededSamples(samples: readonly RateSample[], nowUs: number, overUs: number): readonly RateSample[] {
  const first = samples.findLastIndex(([timeUs]) => nowUs - timeUs >= overUs);
  return first <= 0 ? samples : samples.slice(first);
}

function referenceOf([oldest]: readonly RateSample[], nowUs: number, overUs: number): RateSample | undefined {
  if (oldest === undefined) return undefined;
  const ageUs = nowUs - oldest[0];
  return ageUs >= overUs && ageUs <= OLDEST_REFERENCE * overUs ? oldest : undefined;
}

function withReading(samples: readonly RateSample[], reading: RateSample, overUs: number): readonly RateSample[] {
  const newest = samples.at(-1);
  return newest !== undefined && reading[0] - newest[0] < overUs / SAMPLES_PER_STRETCH
    ? samples
    : [...samples, reading];
}

/** A counter does not count down: it has begun anew, at 0 or elsewhere. */
function count(before: RateSample | undefined, timeUs: number, value: number): RateSample {
  const [beforeUs, beforeValue, restartsUs = 0, fallen = 0] = before ?? [timeUs, value];
  return value < beforeValue
    ? [timeUs, value, restartsUs + timeUs - beforeUs, fallen + beforeValue - value]
    : [timeUs, value, restartsUs, fallen];
}

/** Finite, so that it can be written as JSON. Undefined where too little is left beside restarts. */
function ratePerS(reference: RateSample, newest: RateSample, overUs: number): number | undefined {
  const [fromUs, from, earlierUs = 0, earlier = 0] = reference;
  // Readings of what is no counter have no restarts, and neither have those from before it was one.
  const [toUs, to, restartsUs = earlierUs, fallen = earlier] = newest;
  const countedUs = toUs - fromUs - (restartsUs - earlierUs);
  if (countedUs < overUs * LEAST_COUNTED) return undefined;
  const rate = (to - from + (fallen - earlier)) / (countedUs / 1e6);
  return Math.max(-Number.MAX_VALUE, Math.min(Number.MAX_VALUE, rate));
}
