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

/** A run in stored readings, with the sum and the least of the value's changes in it. */
type MeasuredRun = Run & Record<'totalChange' | 'leastChange', number>;
type Summary = ReturnType<typeof summarise>;

/** The median change is estimated from at most this many changes. */
const MAX_SAMPLED_CHANGES = 500;
/** Below this interval, delays hide whether a sensor has a timer or reports on change. */
const MIN_ON_CHANGE_INTERVAL_US = 60e6;
/** With fewer short and quiet intervals than this share, nothing points to a timer. */
const MIN_TIMER_QUIET_SHARE = 0.05;
/** The share of intervals unlike the median from which a sensor reports on change. */
const ON_CHANGE_ODD_SHARE = { withSignsOfTimer: 0.55, withoutSignsOfTimer: 0.03 };

/**
 * The interval to expect after each of `values`, from the heartbeats before and after it.
 * @param resolutionUs to which times were rounded
 */
export function expectedIntervalsUs(intervalsUs: Float64Array, values: readonly number[], resolutionUs = 0) {
  const { runs, quietIntervalsUs } = splitIntoRuns(intervalsUs, values, resolutionUs);
  const all = summarise(intervalsUs, resolutionUs);
  const quiet = quietIntervalsUs.length < MIN_RUN ? all : summarise(new Float64Array(quietIntervalsUs), resolutionUs);
  const typicalUs = quiet.oddShare > 0.5 ? quiet.long : quiet.median;
  const isOnChange = reportsOnChange(all, intervalsUs.length, quietIntervalsUs, resolutionUs);
  const assumedUs = isOnChange ? Math.max(typicalUs, all.long, UNSEEN_HEARTBEAT_US) : typicalUs;
  const fromEarlierUs = heartbeatsAlong(runs, assumedUs);
  const fromLaterUs = heartbeatsAlong(runs.toReversed(), assumedUs).reverse();

  const expectedUs = new Float64Array(values.length);
  let start = 0;
  for (const [index, { count }] of runs.entries()) {
    const heartbeatUs = Math.max(fromEarlierUs[index] ?? 0, fromLaterUs[index] ?? 0) || assumedUs;
    // A steady sensor gets one interval throughout.
    const ratio = (heartbeatUs + resolutionUs) / (all.median + resolutionUs);
    const isSteady = !isOnChange && Math.max(ratio, 1 / ratio) <= MAX_SPREAD;
    expectedUs.fill(isSteady ? all.median : heartbeatUs, start, start + count + 1);
    start += count;
  }
  return expectedUs;
}

const changeAfter = (values: readonly number[], index: number): number =>
  Math.abs((values[index + 1] ?? 0) - (values[index] ?? 0));

function medianChange(values: readonly number[], intervalCount: number): number {
  const stride = Math.ceil(intervalCount / MAX_SAMPLED_CHANGES);
  const sample = Float64Array.from({ length: intervalCount / stride }, (_, at) => changeAfter(values, at * stride));
  return summarise(sample, 0).median;
}

/** Also lists the quiet intervals: those in which the value changed by at most half of its median change. */
function splitIntoRuns(intervalsUs: Float64Array, values: readonly number[], resolutionUs: number) {
  const maxQuietChange = medianChange(values, intervalsUs.length) / 2;
  const quietIntervalsUs: number[] = [];
  const runs: MeasuredRun[] = [];
  let run: MeasuredRun | undefined;
  for (let index = 0; index < intervalsUs.length; index += 1) {
    const intervalUs = intervalsUs[index] ?? 0;
    if (run === undefined || !isSimilar(intervalUs, run.intervalUs, resolutionUs)) {
      run = { count: 0, quiet: 0, totalChange: 0, leastChange: Infinity, intervalUs, durationUs: 0 };
      runs.push(run);
    }
    run.count += 1;
    run.durationUs += intervalUs;
    run.intervalUs = run.durationUs / run.count;
    const change = changeAfter(values, index);
    run.totalChange += change;
    run.leastChange = Math.min(run.leastChange, change);
    if (change > maxQuietChange) continue;
    run.quiet += 1;
    quietIntervalsUs.push(intervalUs);
  }
  return { runs, quietIntervalsUs };
}

/** A timer keeps most intervals alike, and its short ones are often quiet. */
function reportsOnChange(
  all: Summary,
  intervalCount: number,
  quietIntervalsUs: readonly number[],
  resolutionUs: number,
): boolean {
  if (all.median < MIN_ON_CHANGE_INTERVAL_US) return false;
  const shortAndQuiet = quietIntervalsUs.filter((us) => us < all.median + resolutionUs / 2);
  const hasSignsOfTimer = shortAndQuiet.length / intervalCount >= MIN_TIMER_QUIET_SHARE;
  const minOddShare = hasSignsOfTimer ? ON_CHANGE_ODD_SHARE.withSignsOfTimer : ON_CHANGE_ODD_SHARE.withoutSignsOfTimer;
  return all.oddShare >= Math.max(MIN_RUN / intervalCount, minOddShare);
}

/** The heartbeat's interval after each run, learned in the given order; 0 while there is none. */
function heartbeatsAlong(runs: readonly MeasuredRun[], assumedUs: number): number[] {
  let heartbeat: Heartbeat | undefined;
  let heartbeatChange = 0;
  return runs.map((run) => {
    // A report with less news than the heartbeats had was not caused by a change either.
    const quiet = run.leastChange < heartbeatChange / 2 ? run.count : run.quiet;
    heartbeat = learnHeartbeat(heartbeat, { ...run, quiet }, assumedUs);
    if (heartbeat?.unseenUs === 0) heartbeatChange = run.totalChange / run.count;
    return heartbeat?.intervalUs ?? 0;
  });
}

/** The median, the 90th percentile, and the share of values that are unlike the median. */
function summarise(values: Float64Array, resolution: number) {
  const { length } = values;
  const sorted = values.toSorted();
  const median = sorted[length >> 1] ?? 0;
  const odd = sorted.reduce((count, each) => count + Number(!isSimilar(each, median, resolution)), 0);
  return { median, long: sorted[Math.floor(0.9 * (length - 1))] ?? 0, oddShare: odd / length };
}
