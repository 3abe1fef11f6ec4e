import { TRACE_STEP_MS, TRACE_WINDOW_MS, type StationTrace } from '../../../contracts/api/overview.ts';

/** Minimum and maximum by the start time of the bucket, in Unix milliseconds. */
export type TraceBuckets = ReadonlyMap<number, readonly [min: number, max: number]>;

/** Adds an incremental response to the known buckets, and drops those that have left the window. */
export function mergeBuckets(known: TraceBuckets | undefined, update: StationTrace, nowMs: number): TraceBuckets {
  const merged = new Map([...(known ?? [])].filter(([ms]) => ms >= nowMs - TRACE_WINDOW_MS));
  for (const [index, min] of update.min.entries()) {
    const max = update.max[index] ?? null;
    if (min !== null && max !== null) merged.set(update.from_ms + index * TRACE_STEP_MS, [min, max]);
  }
  return merged;
}

/** The server starts a trace from the readings log, which is trimmed after 30 s. */
const MIN_WINDOW_MS = 25_000;

/** The time span to draw. It grows to a minute as samples arrive, so that missing history does not look like an outage. */
export function visibleWindowMs(traces: readonly TraceBuckets[], nowMs: number): number {
  const oldestMs = Math.min(nowMs, ...traces.map((buckets) => Math.min(...buckets.keys())));
  return Math.min(TRACE_WINDOW_MS, Math.max(MIN_WINDOW_MS, Math.ceil((nowMs - oldestMs) / 5000) * 5000));
}

export interface TraceLevels {
  /** The resting value: gravity and sensor offset. */
  readonly baseline: number;
  /** Largest deviation from the baseline. */
  readonly peak: number;
  /** The deviation that a fifth of the buckets stay within, so that a short event does not count as noise. */
  readonly noise: number;
  /** Whether there are enough samples to judge the station. */
  readonly isSettled: boolean;
}

const MIN_BUCKETS = 5000 / TRACE_STEP_MS;
const NOISY_RATIO = 10;
const MIN_STATIONS_TO_COMPARE = 3;
/** The typical station fills this share of its row, which leaves room for a noisy one to stand out. */
const TYPICAL_HEIGHT = 0.4;

const quantile = (values: readonly number[], share: number): number =>
  values.toSorted((a, b) => a - b)[Math.floor((values.length - 1) * share)] ?? 0;

export function measureTrace(buckets: TraceBuckets): TraceLevels {
  const ranges = [...buckets.values()];
  const baseline = quantile(
    ranges.map(([min, max]) => (min + max) / 2),
    0.5,
  );
  const deviations = ranges.map(([min, max]) => Math.max(max - baseline, baseline - min));
  const isSettled = ranges.length >= MIN_BUCKETS;
  return { baseline, peak: Math.max(0, ...deviations), noise: quantile(deviations, 0.2), isSettled };
}

/** The amplitude at the edge of every row. @param peers stations that measure in the same unit */
export function commonScale(peers: readonly TraceLevels[]): number {
  const peaks = peers.map(({ peak }) => peak).filter((peak) => peak > 0);
  if (peaks.length === 0) return 1;
  const wanted = quantile(peaks, 0.5) / TYPICAL_HEIGHT;
  const magnitude = 10 ** Math.floor(Math.log10(wanted));
  return magnitude * ([1, 2, 5].find((step) => step * magnitude >= wanted) ?? 10);
}

/** Judges a trace by its own samples, which is sooner than sensor health does, and works without a rule. */
export function judgeTrace(own: TraceLevels, peers: readonly TraceLevels[]): 'flat' | 'noisy' | undefined {
  if (!own.isSettled) return undefined;
  if (own.peak === 0) return 'flat';
  const noises = peers.filter(({ isSettled, noise }) => isSettled && noise > 0).map(({ noise }) => noise);
  return noises.length >= MIN_STATIONS_TO_COMPARE && own.noise > NOISY_RATIO * quantile(noises, 0.5)
    ? 'noisy'
    : undefined;
}
