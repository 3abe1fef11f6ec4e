/** Name of one metric of one device. */
export type MetricName = string & { readonly __brand: 'MetricName' };

const METRIC = /^[A-Za-z0-9][A-Za-z0-9_.-]{0,63}$/;

export const MAX_METRICS_PER_DEVICE = 64;
/** Counts each sample of a waveform. Sort keys and log fields depend on it staying at or below 1,000. */
export const MAX_READINGS_PER_PACK = 1000;
/** A reading that was older than this when its envelope was signed is late. */
export const LATE_AFTER_US = 60_000_000;
/** What is fresh over HTTP by default: an envelope that takes longer has been held on its way, by a gateway or a broker. */
export const HELD_AFTER_US = 300_000_000;

export function parseMetricName(text: string): MetricName | undefined {
  return METRIC.test(text) ? (text as MetricName) : undefined;
}

/** One value of one metric of one device at one time. At least one of `value` and `sum` is present. */
export interface Reading {
  readonly metric: MetricName;
  /** Unix time in microseconds, by the device's clock. */
  readonly timeUs: number;
  /** Whether the device gave it no time, or one relative to the envelope's `created`. */
  readonly isRelative?: boolean | undefined;
  /** Primary SenML unit; undefined when the device names none. */
  readonly unit?: string | undefined;
  /** The secondary unit that the device has written; left out where that is the primary one. */
  readonly sentIn?: string;
  readonly value?: number | string | boolean | undefined;
  /** Integral of the value over time (RFC 8428 section 4.2). */
  readonly sum?: number | undefined;
  /** Why it cannot be meant like this, unless the metric has been like this before. */
  readonly doubt?: Doubt;
}

export interface Doubt {
  readonly about: 'text' | 'unit';
  /** Where in the pack, as a JSON Pointer. */
  readonly pointer: string;
  readonly detail: string;
}

/** When an envelope was signed, by the device's clock, and when it came, by ours. Unix microseconds. */
export interface EnvelopeTimes {
  readonly createdUs: number;
  readonly receivedUs: number;
}

export function isHeld({ createdUs, receivedUs }: EnvelopeTimes): boolean {
  return receivedUs - createdUs > HELD_AFTER_US;
}

/**
 * Whether a reading was no news any more when it came. Its age is told by the clock that gave both its times, so that a clock
 * that is behind makes nothing late.
 */
export function isLate(timeUs: number, envelope: EnvelopeTimes): boolean {
  return envelope.createdUs - timeUs > LATE_AFTER_US || isHeld(envelope);
}

/** Whether a reading is over a minute old by our clock, whatever the device's clock says. */
export function isOld(timeUs: number, nowUs: number): boolean {
  return nowUs - timeUs > LATE_AFTER_US;
}
