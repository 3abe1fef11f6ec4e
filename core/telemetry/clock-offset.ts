import { isDelayedEnvelope } from './reading.ts';

/** Timestamps of one envelope, from which the sender's clock offset is sampled. Unix microseconds. */
export interface ClockObservation {
  /** Signing time by the device's clock, truncated to seconds. */
  readonly createdUs: number;
  /** Arrival time by the server's clock. */
  readonly receivedUs: number;
  /** Latest reading time, by the device's clock. */
  readonly newestReadingUs: number | undefined;
}

/** Clock offset samples of one device in milliseconds, oldest first. */
export type ClockSamples = readonly number[];

/** How far a device's clock is behind the server's; negative when it is ahead. */
export interface ClockOffset {
  readonly offsetMs: number;
  /** Range of the samples; `offsetMs` is their median. */
  readonly lowestMs: number;
  readonly highestMs: number;
}

/**
 * Size of the median window. A corrected clock shows after eight samples; a smaller window would be skewed by one
 * minute of network delay.
 */
export const MAX_CLOCK_SAMPLES = 15;
/**
 * Operators are warned above this offset. A correct clock shows up to a second plus network delay, and ingest rejects
 * devices that are 30 s ahead.
 */
export const CLOCK_SKEW_WARNING_MS = 10_000;
const SECOND_US = 1e6;

/**
 * Samples how far the device's clock is behind, in milliseconds. Network delay and the truncation of `created` to
 * seconds can only increase the result; a reading taken within that second removes most of the truncation error.
 * Returns undefined for a delayed envelope, whose transit time is not clock error.
 */
export function sampleClockOffset({
  createdUs,
  receivedUs,
  newestReadingUs = createdUs,
}: ClockObservation): number | undefined {
  if (isDelayedEnvelope({ createdUs, receivedUs })) return undefined;
  const withinSecond = newestReadingUs > createdUs && newestReadingUs < createdUs + SECOND_US;
  return Math.round((receivedUs - (withinSecond ? newestReadingUs : createdUs)) / 1000);
}

/** Appends a sample and drops those beyond `MAX_CLOCK_SAMPLES`. */
export function addClockSample(samples: ClockSamples, sampleMs: number): ClockSamples {
  return [...samples, sampleMs].slice(-MAX_CLOCK_SAMPLES);
}

/** Returns the lower median, because smaller samples contain less network delay. Undefined without samples. */
export function estimateClockOffset(samples: ClockSamples): ClockOffset | undefined {
  const sorted = [...samples].sort((a, b) => a - b);
  const offsetMs = sorted[Math.floor((sorted.length - 1) / 2)];
  const lowestMs = sorted[0];
  const highestMs = sorted.at(-1);
  if (offsetMs === undefined || lowestMs === undefined || highestMs === undefined) return undefined;
  return { offsetMs, lowestMs, highestMs };
}
