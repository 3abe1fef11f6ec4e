/**
 * What a deviation rule compares with: moving averages that forget with a time constant, for samples that need not be evenly
 * spaced. Before a baseline is as old as its time constant it is an average of all that there was, and measures nothing; nor does
 * it before it has seen quiet, because what was going on when it began has no onset.
 */
import { limitSideOf } from '../kinds/hysteresis.ts';
import type { DeviationRule } from '../rules/rule.ts';

export interface Baseline {
  readonly measure: DeviationRule['measure'];
  /** Of the first sample, Unix microseconds. */
  readonly sinceUs: number;
  /** Of the newest. */
  readonly atUs: number;
  /** It is as old as its time constant, and the measure has been within the clear limit since. */
  readonly settled?: boolean | undefined;
  /** `sta_lta`: mean energy of the short window. `z_score`: moving mean. */
  readonly level: number;
  /** `sta_lta`: mean energy of the long window. `z_score`: moving variance. */
  readonly spread: number;
}

export interface Measured {
  readonly baseline: Baseline;
  /** Undefined while the baseline is not settled. */
  readonly value: number | undefined;
}

/** One sample counts for no more of its window, so that the first one after a gap is not all of it. */
const LARGEST_SHARE = 1 / 8;

/** One that is changed in place, while many samples follow one another. */
export type BaselineDraft = { -readonly [Member in keyof Baseline]: Baseline[Member] };

/**
 * Of the vector of all axes; of one axis its value. Squares are finite, because values are limited: Math.hypot, which copes with any,
 * takes several times as long.
 */
export function magnitudeOf(axes: number, valueOf: (axis: number) => number): number {
  if (axes === 1) return valueOf(0);
  let energy = 0;
  for (let axis = 0; axis < axes; axis += 1) energy += valueOf(axis) ** 2;
  return Math.sqrt(energy);
}

/** @param amplitude of the sample: its magnitude, or for `z_score` of one metric its value */
export function measureDeviation(
  rule: DeviationRule,
  before: Baseline | undefined,
  amplitude: number,
  timeUs: number,
): Measured {
  const isNew = before === undefined || !canGoOn(rule, before, timeUs);
  const baseline = isNew ? startBaseline(rule, amplitude, timeUs) : { ...before };
  const value = takeSample(rule, baseline, amplitude, timeUs);
  return { baseline, value };
}

/** Whether a sample of this time is the next one, and not the first after too long a gap. */
export function canGoOn({ measure, long_s: longS }: DeviationRule, before: Baseline, timeUs: number): boolean {
  return before.measure === measure && timeUs - before.atUs <= longS * 1e6;
}

/** Takes it into the baseline, and answers how far it is off; undefined while the baseline is not settled. */
export function takeSample(
  rule: DeviationRule,
  baseline: BaselineDraft,
  amplitude: number,
  timeUs: number,
): number | undefined {
  const isOld = timeUs - baseline.sinceUs >= rule.long_s * 1e6;
  const value =
    rule.measure === 'sta_lta'
      ? takeEnergy(rule, baseline, amplitude, timeUs)
      : takeValue(rule, baseline, amplitude, timeUs);
  if (baseline.settled !== true) {
    if (!isOld || limitSideOf(rule, value) !== 'within') return undefined;
    baseline.settled = true;
  }
  return finite(value);
}

/** As old as before, where time has gone back: a clock was set, or a sample was ahead of its time. */
export function baselineAt(baseline: Baseline | undefined, timeUs: number): Baseline | undefined {
  if (baseline === undefined || baseline.atUs <= timeUs) return baseline;
  return { ...baseline, atUs: timeUs, sinceUs: baseline.sinceUs - (baseline.atUs - timeUs) };
}

function startBaseline({ measure }: DeviationRule, amplitude: number, timeUs: number): BaselineDraft {
  const energy = amplitude ** 2;
  return measure === 'sta_lta'
    ? { measure, sinceUs: timeUs, atUs: timeUs, level: energy, spread: energy }
    : { measure, sinceUs: timeUs, atUs: timeUs, level: amplitude, spread: 0 };
}

/**
 * As much of each sample as it takes `spike_s` of such samples to reach the limit: an amplitude. Infinite where spikes are not
 * guarded against.
 */
export function largestAmplitude(rule: DeviationRule, baseline: Baseline | undefined): number {
  const { spike_s: spikeS, short_s: shortS } = rule;
  if (baseline === undefined || shortS === undefined || spikeS === 0) return Infinity;
  return Math.sqrt(noiseOf(rule, baseline) * rule.limit * (shortS / spikeS));
}

/** Mean energy of what is not the signal. */
function noiseOf({ noise_floor: floor }: DeviationRule, { spread }: Baseline): number {
  return Math.max(spread, floor ** 2);
}

/** STA/LTA, Allen (1978), with recursive averages. */
function takeEnergy(rule: DeviationRule, baseline: BaselineDraft, amplitude: number, timeUs: number): number {
  const shortS = rule.short_s ?? rule.long_s;
  const noise = noiseOf(rule, baseline);
  const energy = Math.min(Math.min(Math.abs(amplitude), largestAmplitude(rule, baseline)) ** 2, Number.MAX_VALUE);
  const longShare = longShareOf(rule.long_s, baseline, timeUs);
  baseline.level += shareOf(shortS, baseline, timeUs) * (energy - baseline.level);
  baseline.spread += longShare * (energy - baseline.spread);
  baseline.atUs = timeUs;
  return baseline.level / noise;
}

/** Against the mean and the variance of what was before the sample. */
function takeValue(rule: DeviationRule, baseline: BaselineDraft, amplitude: number, timeUs: number): number {
  const difference = finite(amplitude - baseline.level);
  const share = longShareOf(rule.long_s, baseline, timeUs);
  const value = difference / Math.max(Math.sqrt(baseline.spread), rule.noise_floor);
  baseline.level += share * difference;
  baseline.spread = finite((1 - share) * (baseline.spread + share * difference ** 2));
  baseline.atUs = timeUs;
  return value;
}

function shareOf(windowS: number, { atUs }: Baseline, timeUs: number): number {
  return Math.min(LARGEST_SHARE, 1 - Math.exp(-(timeUs - atUs) / 1e6 / windowS));
}

/** While the baseline is young, each sample counts as much as those before it. */
function longShareOf(windowS: number, before: Baseline, timeUs: number): number {
  const { sinceUs, atUs } = before;
  return Math.max(shareOf(windowS, before, timeUs), Math.min(1 / 2, (timeUs - atUs) / (timeUs - sinceUs + 1)));
}

/** Can be written as JSON. */
function finite(value: number): number {
  return Math.max(-Number.MAX_VALUE, Math.min(Number.MAX_VALUE, value));
}
