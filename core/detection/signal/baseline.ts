/**
 * The baseline of a deviation rule: exponential moving averages over samples that need not be evenly spaced. A baseline
 * that is younger than its time constant is a plain average and yields no measure. It also yields none until the signal
 * has been quiet once, because a signal that was present from the start has no onset.
 */
import { classifyAgainstLimits, pickLimits } from '../state/hysteresis.ts';
import type { DeviationRule } from '../rules/rule.ts';

/** Checkpointed state of a baseline. */
export interface Baseline {
  readonly measure: DeviationRule['measure'];
  /** Time of the first sample, Unix microseconds. */
  readonly sinceUs: number;
  /** Time of the newest sample. */
  readonly atUs: number;
  /** The baseline has reached the age of its time constant, and the measure has since been within the clear limit. */
  readonly settled?: boolean | undefined;
  /** `sta_lta`: mean energy of the short window. `z_score`: moving mean. */
  readonly level: number;
  /** `sta_lta`: mean energy of the long window. `z_score`: moving variance. */
  readonly spread: number;
}

/** Maximum weight of one sample in a window, so that the first sample after a gap does not replace the average. */
const MAX_WEIGHT = 1 / 8;

/** Updates a baseline in place, sample by sample. Numeric fields start as NaN so that V8 stores them as doubles. */
export class BaselineTracker {
  /** Time of the newest sample; NaN before the first. */
  atUs = NaN;
  /** Whether the result of `add` is a valid measure. */
  isSettled = false;
  #sinceUs = NaN;
  #level = NaN;
  #spread = NaN;
  /** False if there is no baseline yet, or the stored one was computed for the other measure. */
  #canContinue = false;
  /** The weights are recomputed only when the sample interval changes. */
  #stepUs = NaN;
  #shortWeight = NaN;
  #longWeight = NaN;
  readonly #rule: DeviationRule;
  readonly #isStaLta: boolean;
  readonly #longUs: number = NaN;
  readonly #noiseFloor: number = NaN;
  readonly #limit: number = NaN;
  /** Short window over spike duration; NaN for a rule without spike protection. */
  readonly #spikeRatio: number = NaN;

  constructor(rule: DeviationRule, state: Baseline | undefined) {
    this.#rule = rule;
    this.#isStaLta = rule.measure === 'sta_lta';
    this.#longUs = rule.long_s * 1e6;
    this.#noiseFloor = rule.noise_floor;
    this.#limit = rule.limit;
    if (rule.short_s !== undefined && rule.spike_s !== 0) this.#spikeRatio = rule.short_s / rule.spike_s;
    if (state === undefined) return;
    this.atUs = state.atUs;
    this.isSettled = state.settled === true;
    this.#sinceUs = state.sinceUs;
    this.#level = state.level;
    this.#spread = state.spread;
    this.#canContinue = state.measure === rule.measure;
  }

  /** Valid after the first `add`. */
  get state(): Baseline {
    const { measure } = this.#rule;
    const [sinceUs, atUs, level, spread] = [this.#sinceUs, this.atUs, this.#level, this.#spread];
    return this.isSettled
      ? { measure, sinceUs, atUs, level, spread, settled: true }
      : { measure, sinceUs, atUs, level, spread };
  }

  /**
   * The amplitude at which samples would take `spike_s` to reach the limit. Larger ones are clipped to it. Infinite
   * without spike protection, and before the first sample.
   */
  get maxAmplitude(): number {
    const energy = this.#noiseEnergy * this.#limit * this.#spikeRatio;
    return Number.isNaN(energy) ? Infinity : Math.sqrt(energy);
  }

  /** Moves the baseline back in time with its age unchanged, after a clock step or a sample dated in the future. */
  rewindTo(timeUs: number): void {
    if (!(this.atUs > timeUs)) return;
    this.#sinceUs -= this.atUs - timeUs;
    this.atUs = timeUs;
  }

  /**
   * Adds a sample and returns its deviation, which is valid only if `isSettled` afterwards.
   *
   * @param amplitude the magnitude of the sample's vector, or the value itself for a single metric
   */
  add(amplitude: number, timeUs: number): number {
    if (!this.#canContinue || timeUs - this.atUs > this.#longUs) this.#restart(amplitude, timeUs);
    const stepUs = timeUs - this.atUs;
    if (stepUs !== this.#stepUs) this.#setStep(stepUs);
    // While the baseline is young, each sample weighs as much as each earlier one.
    const longWeight = Math.max(this.#longWeight, Math.min(1 / 2, stepUs / (timeUs - this.#sinceUs + 1)));
    const value = this.#isStaLta ? this.#addEnergy(amplitude, longWeight) : this.#addValue(amplitude, longWeight);
    this.atUs = timeUs;
    this.isSettled ||=
      timeUs - this.#sinceUs >= this.#longUs && classifyAgainstLimits(pickLimits(this.#rule), value) === 'within';
    return finite(value);
  }

  get #noiseEnergy(): number {
    return Math.max(this.#spread, this.#noiseFloor ** 2);
  }

  #restart(amplitude: number, timeUs: number): void {
    this.#canContinue = true;
    this.isSettled = false;
    this.#sinceUs = this.atUs = timeUs;
    this.#level = this.#isStaLta ? amplitude ** 2 : amplitude;
    this.#spread = this.#isStaLta ? amplitude ** 2 : 0;
  }

  #setStep(stepUs: number): void {
    const { short_s: shortS, long_s: longS } = this.#rule;
    this.#stepUs = stepUs;
    this.#shortWeight = Math.min(MAX_WEIGHT, 1 - Math.exp(-stepUs / 1e6 / (shortS ?? longS)));
    this.#longWeight = Math.min(MAX_WEIGHT, 1 - Math.exp(-stepUs / 1e6 / longS));
  }

  /** STA/LTA (Allen 1978) with recursive averages, against the noise before this sample. */
  #addEnergy(amplitude: number, longWeight: number): number {
    const noise = this.#noiseEnergy;
    const energy = Math.min(Math.min(Math.abs(amplitude), this.maxAmplitude) ** 2, Number.MAX_VALUE);
    this.#level += this.#shortWeight * (energy - this.#level);
    this.#spread += longWeight * (energy - this.#spread);
    return this.#level / noise;
  }

  /** Z-score against the mean and variance before this sample. */
  #addValue(amplitude: number, weight: number): number {
    const difference = finite(amplitude - this.#level);
    const value = difference / Math.max(Math.sqrt(this.#spread), this.#noiseFloor);
    this.#level += weight * difference;
    this.#spread = finite((1 - weight) * (this.#spread + weight * difference ** 2));
    return value;
  }
}

/** Clamps infinities, which JSON cannot represent. */
function finite(value: number): number {
  return Math.max(-Number.MAX_VALUE, Math.min(Number.MAX_VALUE, value));
}
