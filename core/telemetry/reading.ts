/** A validated metric name, unique within its device. */
export type MetricName = string & { readonly __brand: 'MetricName' };

const METRIC = /^[A-Za-z0-9][A-Za-z0-9_.-]{0,63}$/;

export const MAX_METRICS_PER_DEVICE = 64;
/** Counts each sample of a waveform. Sort keys and log fields depend on it staying at or below 1,000. */
export const MAX_READINGS_PER_PACK = 1000;
/** A reading that was older than this when its envelope was signed is late. */
export const LATE_READING_THRESHOLD_US = 60_000_000;
/**
 * An envelope that arrives later than this after signing was queued by a gateway or broker. Equals the default HTTP
 * freshness window.
 */
export const DELAYED_ENVELOPE_THRESHOLD_US = 300_000_000;

export function parseMetricName(text: string): MetricName | undefined {
  return METRIC.test(text) ? (text as MetricName) : undefined;
}

/** One value of one metric of one device at one time. At least one of `value` and `sum` is present. */
export interface Reading {
  readonly metric: MetricName;
  /** Unix time in microseconds, by the device's clock. */
  readonly timeUs: number;
  /** Primary SenML unit; undefined for a unitless reading. */
  readonly unit?: string | undefined;
  readonly value?: number | string | boolean | undefined;
  /** Integral of the value over time (RFC 8428 section 4.2). */
  readonly sum?: number | undefined;
}

/** A likely mistake. Ingest rejects the reading unless its metric has always been sent this way. */
export interface ReadingWarning {
  readonly about: 'text' | 'unit';
  /** JSON Pointer to the field in the pack. */
  readonly pointer: string;
  readonly detail: string;
}

/** An envelope's signing time (device clock) and arrival time (server clock), in Unix microseconds. */
export interface EnvelopeTimes {
  readonly createdUs: number;
  readonly receivedUs: number;
}

export function isDelayedEnvelope({ createdUs, receivedUs }: EnvelopeTimes): boolean {
  return receivedUs - createdUs > DELAYED_ENVELOPE_THRESHOLD_US;
}

/**
 * Whether a reading arrived too late for live alerting. Its age is measured on the device's own clock, so a slow clock
 * does not make readings late.
 */
export function isLateReading(timeUs: number, envelope: EnvelopeTimes): boolean {
  return envelope.createdUs - timeUs > LATE_READING_THRESHOLD_US || isDelayedEnvelope(envelope);
}

/** Whether a reading is over a minute old by the server's clock. */
export function isStaleReading(timeUs: number, nowUs: number): boolean {
  return nowUs - timeUs > LATE_READING_THRESHOLD_US;
}
