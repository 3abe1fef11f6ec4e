import { setTimeout as delay } from 'node:timers/promises';

export interface WorkerLagGetters {
  /** Current detection lag in milliseconds. */
  readonly detectLagMs: () => number;
  /** Age in seconds of the oldest unstored reading. */
  readonly storeLagS: () => number;
}

/** Detection lag up to which storage is not throttled. */
const DETECT_LAG_THRESHOLD_MS = 250;
/** Storage lag at which throttling stops, so that the log cannot fill up. */
const MAX_STORE_LAG_S = 60;
/** Maximum pause, as a multiple of the time the pass took. */
const MAX_PAUSE_FACTOR = 4;
const MAX_PAUSE_MS = 2000;
/** Storage lag that gathering a batch does not explain. */
const STORE_BACKLOG_S = 5;

/** Whether detection or storage is behind. */
export function hasBacklog({ detectLagMs, storeLagS }: WorkerLagGetters): boolean {
  return detectLagMs() > DETECT_LAG_THRESHOLD_MS || storeLagS() > STORE_BACKLOG_S;
}

/** Returns how long storage should pause after a pass that took `workedMs`. */
export function throttlePauseMs(workedMs: number, detectLagMs: number, storeLagS: number): number {
  if (detectLagMs <= DETECT_LAG_THRESHOLD_MS || storeLagS >= MAX_STORE_LAG_S) return 0;
  return Math.min(MAX_PAUSE_MS, workedMs * Math.min(MAX_PAUSE_FACTOR, detectLagMs / DETECT_LAG_THRESHOLD_MS));
}

/** Runs a storage pass, then yields CPU and disk while detection is lagging: a late alert is worse than a late row. */
export async function throttleWhileDetectionLags<Result>(
  pass: () => Promise<Result>,
  { detectLagMs, storeLagS }: WorkerLagGetters,
  stop: AbortSignal,
): Promise<Result> {
  const startedMs = performance.now();
  const result = await pass();
  const waitMs = throttlePauseMs(performance.now() - startedMs, detectLagMs(), storeLagS());
  if (waitMs > 0) await delay(waitMs, undefined, { signal: stop }).catch(() => undefined);
  return result;
}
