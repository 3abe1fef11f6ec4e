/** The readings that a rate rule retains of one metric, oldest first. */

/**
 * A reading's time (Unix microseconds) and value. For a counter, also the cumulative duration and drop of its resets.
 */
export type RateSample = readonly [timeUs: number, value: number, restartsUs?: number, fallen?: number];

/** Kept small, because the samples are written with every checkpoint. */
const SAMPLES_PER_WINDOW = 8;
/** A step that is left out counts later, so this bounds the error of a stepped rate at 3 % of the window. */
const STEPS_PER_WINDOW = 32;

/** Drops samples that were dated in the future, which cannot serve as a reference. */
export function earlierSamples(samples: readonly RateSample[], nowUs: number): readonly RateSample[] {
  return (samples.at(-1)?.[0] ?? -Infinity) < nowUs ? samples : samples.filter(([timeUs]) => timeUs < nowUs);
}

/** Drops samples older than the reference, which is the newest one that is at least a window old. */
export function neededSamples(samples: readonly RateSample[], nowUs: number, overUs: number): readonly RateSample[] {
  const first = samples.findLastIndex(([timeUs]) => nowUs - timeUs >= overUs);
  return first <= 0 ? samples : samples.slice(first);
}

/** Adds the metric's newest reading, unless it is among the samples. */
export function withNewest(samples: readonly RateSample[], newest: RateSample | undefined): readonly RateSample[] {
  return newest !== undefined && newest[0] > (samples.at(-1)?.[0] ?? -Infinity) ? [...samples, newest] : samples;
}

/** Retains a reading unless it closely follows the last sample. */
export function withSample(samples: readonly RateSample[], sample: RateSample, overUs: number): readonly RateSample[] {
  const last = samples.at(-1);
  return last !== undefined && sample[0] - last[0] < overUs / SAMPLES_PER_WINDOW ? samples : [...samples, sample];
}

/** Retains every step, but replaces the last one if it held only briefly. */
export function withStep(samples: readonly RateSample[], sample: RateSample, overUs: number): readonly RateSample[] {
  const isBrief = sample[0] - (samples.at(-2)?.[0] ?? -Infinity) < overUs / STEPS_PER_WINDOW;
  return isBrief ? samples.with(-1, sample) : [...samples, sample];
}
