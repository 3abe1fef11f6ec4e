import type { MotionBurst } from '../state/reading-evaluation.ts';
import type { DeviationRule } from '../rules/rule.ts';

/** Checkpointed state of a burst. */
export interface BurstState extends MotionBurst {
  /** The peak at the last transition. */
  readonly reported?: number | undefined;
}

/** Maximum time from an onset to the crossing of the limit, in short windows. */
const MAX_ONSET_WINDOWS = 4;
/** A trigger is updated when its peak has grown by this factor. */
const UPDATE_GROWTH = 1.5;

/**
 * Tracks the onset and peak of a burst, which begins when a deviation rule's measure exceeds the clear limit. That is
 * a better estimate of a seismic phase's arrival than the crossing of the limit.
 */
export class BurstTracker {
  /** The last sample has raised the peak enough for an `updated` trigger. */
  hasGrown = false;
  #isActive: boolean;
  /** NaN if neither the last sample nor the one before it was part of a burst. */
  #onsetUs = NaN;
  #peak = NaN;
  #reported = NaN;
  readonly #maxOnsetLeadUs: number = NaN;
  readonly #isTrigger: boolean;

  constructor({ short_s: shortS = Infinity, emits }: DeviationRule, state: BurstState | undefined) {
    this.#maxOnsetLeadUs = MAX_ONSET_WINDOWS * shortS * 1e6;
    this.#isTrigger = emits === 'trigger';
    this.#isActive = state !== undefined;
    this.#onsetUs = state?.onsetUs ?? NaN;
    this.#peak = state?.peak ?? NaN;
    this.#reported = state?.reported ?? NaN;
  }

  get state(): BurstState | undefined {
    if (!this.#isActive) return undefined;
    const [onsetUs, peak, reported] = [this.#onsetUs, this.#peak, this.#reported];
    return Number.isNaN(reported) ? { onsetUs, peak } : { onsetUs, peak, reported };
  }

  /** The active burst, or the one that the last sample has ended. */
  get latest(): MotionBurst | undefined {
    return Number.isNaN(this.#onsetUs) ? undefined : { onsetUs: this.#onsetUs, peak: this.#peak };
  }

  /** Records a sample outside any burst. */
  end(): void {
    if (!this.#isActive) this.#onsetUs = NaN;
    this.#isActive = this.hasGrown = false;
  }

  /**
   * Records a sample of a burst.
   *
   * @param hasChanged the sample has changed `isRaised`
   */
  add(timeUs: number, amplitude: number, isRaised: boolean, hasChanged: boolean): void {
    if (this.#isActive) {
      this.#onsetUs = Math.min(this.#onsetUs, timeUs);
      this.#peak = Math.max(amplitude, this.#peak);
      // The measure may stay between the limits for a long time before an unrelated signal crosses the limit.
      const earliestUs = timeUs - this.#maxOnsetLeadUs;
      if (!isRaised && this.#onsetUs < earliestUs) this.#onsetUs = Math.round(earliestUs);
    } else {
      this.#isActive = true;
      this.#onsetUs = timeUs;
      this.#peak = amplitude;
      this.#reported = NaN;
    }
    this.hasGrown = isRaised && !hasChanged && this.#isTrigger && this.#peak >= this.#reported * UPDATE_GROWTH;
    if (this.hasGrown || (isRaised && hasChanged)) this.#reported = this.#peak;
  }
}
