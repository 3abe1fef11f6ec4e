/** Statistics of one accelerometer axis over one window. Values are in m/s². */
export interface AxisStats {
  readonly mean: number;
  readonly variance: number;
  readonly rateHz: number;
  /** Share of the samples that differ from the previous one. */
  readonly changedShare: number;
  readonly gaps: number;
  readonly missingUs: number;
  readonly spanUs: number;
  /** The value at which the signal clipped, if it did. */
  readonly clipLevel: number | undefined;
}

/** The state that an axis carries from one window to the next. */
export type AxisWindowState = readonly [lastUs: number, lastValue: number, flatUs: number, intervalUs: number];

const MIN_SAMPLES = 10;
/** Keeps sums of squares finite, so that the state can be written as JSON. */
const MAX_VALUE = 1e12;
const MIN_GAP_US = 400_000;
const GAP_INTERVALS = 5;
/** Slower sensors may repeat a value legitimately, so their repeats do not count as flat time. */
const MAX_FLAT_INTERVAL_US = 1_000_000;
/** Clipping: this many plateaus of this many samples at one extreme value, with swings of this size between them. */
const CLIP = { plateaus: 3, samples: 3, swing: 0.2 };

/** Counts separate plateaus at the highest value seen, to detect clipping. */
class Ceiling {
  level = -Infinity;
  plateaus = 0;
  #isArmed = true;

  /** @param run number of consecutive samples with this value */
  add(value: number, run: number): void {
    if (value < this.level) {
      if (value < this.level - CLIP.swing) this.#isArmed = true;
    } else if (value > this.level) {
      this.level = value;
      this.plateaus = 0;
      this.#isArmed = true;
    } else if (this.#isArmed && run >= CLIP.samples) {
      this.plateaus += 1;
      this.#isArmed = false;
    }
  }
}

/** Accumulates the samples of one axis in place: this runs for every sample of every accelerometer. */
export class AxisStatsWindow {
  lastUs = 0;
  lastValue = 0;
  /** How long the value has not changed. */
  flatUs = 0;
  /** Sample interval of the previous window; 0 before the first. */
  #intervalUs = 0;
  #run = 1;
  #samples = 0;
  #changes = 0;
  #intervals = 0;
  #spanUs = 0;
  #gaps = 0;
  #missingUs = 0;
  /** Sums are relative to the first value of the window, or gravity would swamp the noise. */
  #offset = 0;
  #sum = 0;
  #squares = 0;
  #top = new Ceiling();
  #bottom = new Ceiling();

  constructor(state?: AxisWindowState) {
    if (state !== undefined) [this.lastUs, this.lastValue, this.flatUs, this.#intervalUs] = state;
  }

  get state(): AxisWindowState {
    return [this.lastUs, this.lastValue, this.flatUs, this.#intervalUs];
  }

  get isFull(): boolean {
    return this.#samples >= MIN_SAMPLES;
  }

  /** Makes the time until the next sample not count as a gap. */
  interrupt(): void {
    this.lastUs = 0;
  }

  add(timeUs: number, given: number): void {
    if (timeUs <= this.lastUs) return;
    const value = Math.max(-MAX_VALUE, Math.min(MAX_VALUE, given));
    const elapsedUs = this.lastUs === 0 ? 0 : timeUs - this.lastUs;
    if (elapsedUs > 0) this.#addInterval(elapsedUs);
    if (value === this.lastValue) {
      this.#run += 1;
      if (elapsedUs <= MAX_FLAT_INTERVAL_US) this.flatUs += elapsedUs;
    } else {
      this.#run = 1;
      this.flatUs = 0;
      this.#changes += 1;
    }
    if (this.#samples === 0) this.#offset = value;
    this.#samples += 1;
    const centred = value - this.#offset;
    this.#sum += centred;
    this.#squares += centred * centred;
    this.#top.add(value, this.#run);
    this.#bottom.add(-value, this.#run);
    this.lastUs = timeUs;
    this.lastValue = value;
  }

  /** Summarises a full window and starts the next one. */
  close(): AxisStats {
    // When most intervals look like gaps, the sample rate has dropped.
    if (this.#gaps * 2 > this.#intervals) this.#gaps = this.#missingUs = 0;
    this.#intervalUs = Math.round((this.#spanUs - this.#missingUs) / Math.max(1, this.#intervals - this.#gaps));
    const mean = this.#sum / this.#samples;
    const clipped = [this.#top, this.#bottom].find(({ plateaus }) => plateaus >= CLIP.plateaus);
    const summary = {
      mean: this.#offset + mean,
      variance: Math.max(0, this.#squares / this.#samples - mean * mean),
      rateHz: 1e6 / Math.max(1, this.#intervalUs),
      changedShare: this.#changes / this.#samples,
      gaps: this.#gaps,
      missingUs: this.#missingUs,
      spanUs: this.#spanUs,
      clipLevel: clipped && Math.abs(clipped.level),
    };
    this.#samples = this.#changes = this.#intervals = this.#spanUs = this.#gaps = this.#missingUs = 0;
    this.#sum = this.#squares = 0;
    this.#top = new Ceiling();
    this.#bottom = new Ceiling();
    return summary;
  }

  #addInterval(elapsedUs: number): void {
    this.#intervals += 1;
    this.#spanUs += elapsedUs;
    if (elapsedUs < MIN_GAP_US || this.#intervalUs === 0 || elapsedUs < GAP_INTERVALS * this.#intervalUs) return;
    this.#gaps += 1;
    this.#missingUs += elapsedUs;
  }
}
