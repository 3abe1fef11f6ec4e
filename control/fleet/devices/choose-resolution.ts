/** Aggregation of a series: raw readings, buckets of a given number of milliseconds, or the minute or hour rollups. */
export type SeriesResolution = 'raw' | 'minute' | 'hour' | `step-${number}`;

/** Maximum points per page, across all metrics. */
export const MAX_SERIES_POINTS = 5000;
/** Maximum readings scanned per metric. More would block the embedded database for too long. */
export const MAX_SCANNED_READINGS = 30_000;

const MINUTE_MS = 60_000;
/** Longest time range for which raw readings are considered. Longer ranges use rollups without counting. */
export const MAX_RAW_RANGE_MS = 3 * 3_600_000;
const MAX_MINUTE_RANGE_MS = 3 * 86_400_000;
const STEPS_MS = [100, 200, 500, 1000, 2000, 5000, 10_000, 30_000];

export interface SeriesSize {
  readonly lengthMs: number;
  readonly metrics: number;
  /** Number of readings of each metric in the time range; empty if not counted. */
  readonly counts: readonly number[];
}

/** Returns the finest resolution that fits on one page, or the usual rollup for a long time range. */
export function chooseResolution({ lengthMs, metrics, counts }: SeriesSize): SeriesResolution {
  if (lengthMs > MAX_MINUTE_RANGE_MS) return 'hour';
  if (lengthMs > MAX_RAW_RANGE_MS) return 'minute';
  if (counts.reduce((sum, count) => sum + count, 0) <= MAX_SERIES_POINTS) return 'raw';
  const stepMs = STEPS_MS.find((each) => (lengthMs / each + 1) * metrics <= MAX_SERIES_POINTS) ?? MINUTE_MS;
  return stepMs === MINUTE_MS || Math.max(...counts) > MAX_SCANNED_READINGS ? 'minute' : `step-${stepMs}`;
}

/** Bucket width in milliseconds; undefined for raw readings and rollups. */
export const stepMsOf = (resolution: SeriesResolution): number | undefined =>
  resolution.startsWith('step-') ? Number(resolution.slice('step-'.length)) : undefined;

/** Invalid input falls back to `minute`. */
export function parseResolution(text: string): SeriesResolution {
  if (text === 'raw' || text === 'hour') return text;
  const [, stepMs] = /^step-([1-9]\d{0,5})$/.exec(text) ?? [];
  return stepMs === undefined ? 'minute' : `step-${Number(stepMs)}`;
}
