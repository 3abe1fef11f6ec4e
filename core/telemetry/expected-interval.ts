import { DAY_US } from '../time/units.ts';

/**
 * The one definition of a sensor's interval, for reports, excursions, the offline state and health: how long it waits
 * when it has nothing new to report.
 */

/** A silence of this many intervals is an outage. */
export const MISSED_REPORTS = 3;
/** This many similar intervals in a row come from a timer. Outages may recur, but not back to back. */
export const MIN_RUN = 3;
/** Assumed while a sensor has not shown its interval, so that an hour of silence is an outage. */
export const UNKNOWN_INTERVAL_US = 1200e6;
/** Assumed for a sensor that reports on change and has not shown its heartbeat, so that an hourly one is no outage. */
export const UNSEEN_HEARTBEAT_US = 1500e6;
/** The first intervals may be those of a start, such as a pairing, and one longer one after them looks like an outage. */
export const showsInterval = (intervalCount: number): boolean => intervalCount > MIN_RUN;
const MIN_FASTER_RUN = 10;

/** An interval that a run has confirmed, and the time since it last occurred. */
export interface Heartbeat {
  readonly intervalUs: number;
  readonly unseenUs: number;
}

/** Consecutive similar intervals. `quiet` counts those after which the value had hardly changed. */
type Run = Record<'count' | 'quiet' | 'intervalUs' | 'durationUs', number>;

export const isSimilar = (us: number, intervalUs: number, resolutionUs = 0): boolean =>
  Math.abs(us - intervalUs) <= 0.15 * intervalUs + resolutionUs;

/** Jitter and lost reports explain up to this ratio of intervals. */
export const MAX_SPREAD = 2.4;

/**
 * A slower run replaces the heartbeat at once. A faster one may be a burst of changes, so it has to repeat values for
 * a whole heartbeat, or last until the heartbeat is forgotten.
 */
export function learnHeartbeat(
  before: Heartbeat | undefined,
  { count, quiet, intervalUs, durationUs }: Run,
  assumedUs = 0,
) {
  const knownUs = before?.intervalUs ?? assumedUs;
  const memoryUs = Math.min(24 * knownUs, Math.max(2 * knownUs, DAY_US));
  const isSame = isSimilar(intervalUs, knownUs);
  if (count >= MIN_RUN && isSame) return { intervalUs: Math.max(intervalUs, knownUs), unseenUs: 0 };
  const isTimer = intervalUs > knownUs || durationUs >= (quiet > 1 && count >= MIN_FASTER_RUN ? knownUs : memoryUs);
  if (count >= MIN_RUN && isTimer) return { intervalUs, unseenUs: 0 };
  if (before === undefined) return undefined;
  const unseenUs = isSame && knownUs >= assumedUs ? 0 : before.unseenUs + Math.min(durationUs, count * knownUs);
  return unseenUs < memoryUs ? { intervalUs: knownUs, unseenUs } : undefined;
}

/**
 * The interval to expect after each of `values`, from the heartbeats before and after it.
 * @param resolutionUs to which times were rounded
 */
export function expectedIntervalsUs(intervalsUs: Float64Array, values: readonly number[], resolutionUs = 0) {
  const changeAt = (index: number): number => Math.abs((values[index + 1] ?? 0) - (values[index] ?? 0));
  const { length } = intervalsUs;
  const stride = Math.ceil(length / 500);
  const quietChange =
    summarise(
      Float64Array.from({ length: length / stride }, (_, at) => changeAt(at * stride)),
      0,
    ).median / 2;
  const quietUs: number[] = [];
  const runs: Record<keyof Run | 'change' | 'leastChange', number>[] = [];
  for (let index = 0, run = runs[0]; index < length; index += 1) {
    const us = intervalsUs[index] ?? 0;
    if (run === undefined || !isSimilar(us, run.intervalUs, resolutionUs))
      runs.push((run = { count: 0, quiet: 0, change: 0, leastChange: Infinity, intervalUs: us, durationUs: 0 }));
    run.durationUs += us;
    run.intervalUs = run.durationUs / ++run.count;
    const change = changeAt(index);
    run.change += change;
    run.leastChange = Math.min(run.leastChange, change);
    if (change > quietChange) continue;
    run.quiet += 1;
    quietUs.push(us);
  }
  const all = summarise(intervalsUs, resolutionUs);
  const pool = quietUs.length < MIN_RUN ? all : summarise(new Float64Array(quietUs), resolutionUs);
  const typicalUs = pool.oddShare > 0.5 ? pool.long : pool.median;
  // A timer keeps most intervals alike, and its short ones are often quiet. Below a minute, delays blur both signs.
  const quietShare = quietUs.filter((us) => us < all.median + resolutionUs / 2).length / length;
  const isOnChange = all.median >= 60e6 && all.oddShare >= Math.max(MIN_RUN / length, quietShare < 0.05 ? 0.03 : 0.55);
  const assumedUs = isOnChange ? Math.max(typicalUs, all.long, UNSEEN_HEARTBEAT_US) : typicalUs;
  const follow = (ordered: typeof runs): number[] => {
    let heartbeat: Heartbeat | undefined;
    let heartbeatChange = 0;
    return ordered.map((run) => {
      // A report with less news than the heartbeats had was not caused by a change either.
      const quiet = run.leastChange < heartbeatChange / 2 ? run.count : run.quiet;
      heartbeat = learnHeartbeat(heartbeat, { ...run, quiet }, assumedUs);
      if (heartbeat?.unseenUs === 0) heartbeatChange = run.change / run.count;
      return heartbeat?.intervalUs ?? 0;
    });
  };
  const [earlier, later] = [follow(runs), follow(runs.toReversed()).reverse()];
  const expectedUs = new Float64Array(values.length);
  let start = 0;
  for (const [index, { count }] of runs.entries()) {
    const us = Math.max(earlier[index] ?? 0, later[index] ?? 0) || assumedUs;
    // A steady sensor gets one interval throughout.
    const ratio = (us + resolutionUs) / (all.median + resolutionUs);
    const isSteady = !isOnChange && Math.max(ratio, 1 / ratio) <= MAX_SPREAD;
    expectedUs.fill(isSteady ? all.median : us, start, (start += count) + 1);
  }
  return expectedUs;
}

/** The median, the 90th percentile, and the share of values that are unlike the median. */
function summarise(values: Float64Array, resolution: number) {
  const { length } = values;
  const sorted = values.toSorted();
  const median = sorted[length >> 1] ?? 0;
  const odd = sorted.reduce((count, each) => count + Number(!isSimilar(each, median, resolution)), 0);
  return { median, long: sorted[Math.floor(0.9 * (length - 1))] ?? 0, oddShare: odd / length };
}
