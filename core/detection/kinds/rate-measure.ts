/**
 * Computes a rate from a metric's samples. The reference is the newest one that is at least `over_s` old.
 *
 *       steady    ▮  ·  ▮  ·  ▮  ·  ▮        the slope from the reference
 *       a gap     ▮              ▮  ·  ▮     that slope, or the change inside the window over `over_s`
 *       stepped   ▮━━━━━━━━━━━━━━▮━━▮━━━     the change since the reference over `over_s`
 *                           ◀─ over_s ─▶
 */
import { excess } from '../../alerts/limit-side.ts';
import type { RateRule } from '../rules/rule.ts';
import { classifyAgainstLimits } from '../state/hysteresis.ts';
import type { RateSample } from './rate-samples.ts';

export interface MeasuredRate {
  readonly perS: number;
  /** The sample from which the change was measured. */
  readonly from: RateSample;
}

/** What a reading makes of its metric's samples, and the rate at that reading. */
export interface RateStep {
  readonly samples: readonly RateSample[];
  readonly newest: Readonly<Record<string, RateSample>>;
  readonly rate: MeasuredRate | undefined;
}

/** Readings that are further apart than this multiple of `over_s` flatten a change that takes one window. */
export const MAX_REFERENCE_AGE = 2;
/** Fraction of `over_s` that must remain after counter resets are excluded. */
const MIN_COUNTED_FRACTION = 1 / 2;

export const windowUsOf = (rule: RateRule): number => Math.round(rule.over_s * 1e6);

/**
 * The rate at a reading of a series that changes gradually between readings. Undefined if it is unknown.
 * @param samples from the reference on, without `newest`
 */
export function measureSlope(
  rule: RateRule,
  [reference, inside]: readonly RateSample[],
  newest: RateSample,
): MeasuredRate | undefined {
  const overUs = windowUsOf(rule);
  if (reference === undefined || newest[0] - reference[0] < overUs) return undefined;
  const countedUs = newest[0] - reference[0] - resetUsBetween(reference, newest);
  const slope = countedUs < overUs * MIN_COUNTED_FRACTION ? undefined : rateOf(rule, reference, newest, countedUs);
  if (inside === undefined || inside[0] - reference[0] <= overUs || !alertsOnChange(rule)) return slope;
  if (slope === undefined) return measurePart(rule, inside, newest);
  const part = rateOf(rule, inside, newest, overUs);
  return excess(rule.when, part.perS) > excess(rule.when, slope.perS) ? part : slope;
}

/**
 * The rate at `atUs` of a series whose values hold until the next. Undefined if it is unknown.
 * @param samples up to `atUs`
 */
export function measureSteps(rule: RateRule, samples: readonly RateSample[], atUs: number): MeasuredRate | undefined {
  const overUs = windowUsOf(rule);
  const reference = samples.findLast(([timeUs]) => atUs - timeUs >= overUs);
  const from = reference ?? samples[0];
  const newest = samples.at(-1);
  if (from === undefined || newest === undefined) return undefined;
  const isWhole = reference !== undefined && resetUsBetween(from, newest) === 0;
  return isWhole ? rateOf(rule, from, newest, overUs) : measurePart(rule, from, newest);
}

/** The change in a part of the window can show that a limit is exceeded, but not that it is kept. */
function measurePart(rule: RateRule, from: RateSample, newest: RateSample): MeasuredRate | undefined {
  const part = rateOf(rule, from, newest, windowUsOf(rule));
  return alertsOnChange(rule) && classifyAgainstLimits(rule, part.perS) === 'beyond' ? part : undefined;
}

/** False for a rule that alerts on too little change, which any short part of a window would show. */
function alertsOnChange(rule: RateRule): boolean {
  return classifyAgainstLimits(rule, 0) !== 'beyond';
}

/** Samples of gauges, and samples from before the rule became a counter, have no reset fields. */
function resetUsBetween([, , earlierUs = 0]: RateSample, [, , restartsUs = earlierUs]: RateSample): number {
  return restartsUs - earlierUs;
}

/** The change between two samples over `spanUs`, clamped to a finite number for JSON. */
export function rateOf(rule: RateRule, from: RateSample, newest: RateSample, spanUs: number): MeasuredRate {
  const [, first, , earlier = 0] = from;
  const [, last, , fallen = earlier] = newest;
  const rate = (last - first + (fallen - earlier)) / (spanUs / 1e6);
  // The difference of two decimals is inexact: 20.4 - 20.1 must not be beyond a limit of 0.3.
  const error = (4 * Number.EPSILON * Math.max(Math.abs(last), Math.abs(first), Math.abs(fallen))) / (spanUs / 1e6);
  const isAt = (limit: number): boolean => Math.abs(Math.abs(rate) - Math.abs(limit)) <= error;
  const limit = [rule, ...rule.levels].flatMap((level) => [level.limit, level.clear_limit]).find(isAt);
  if (limit !== undefined) return { perS: Math.sign(rate) * Math.abs(limit) + 0, from };
  return { perS: Math.max(-Number.MAX_VALUE, Math.min(Number.MAX_VALUE, rate)), from };
}
