/** Learns how often a device reports, from the times between its messages. */
import {
  isSimilar,
  learnHeartbeat,
  MIN_RUN,
  MISSED_REPORTS,
  showsInterval,
  UNKNOWN_INTERVAL_US,
  UNSEEN_HEARTBEAT_US,
  type Heartbeat,
} from '../telemetry/expected-interval.ts';

export interface ReportCadence {
  /** Time of the newest reading of the last counted message, by the device's clock. */
  readonly lastUs: number;
  /** Recent intervals between reports, oldest first. */
  readonly gapsUs: readonly number[];
  /** Outlasts a burst of changes, which displaces the recent intervals. */
  readonly heartbeat?: Heartbeat | undefined;
  /** Does the same for an irregular sender, which has no heartbeat. */
  readonly slower?: SlowerRhythm | undefined;
  /** The share of the learning time that has passed, up to 1. Release 0.7.0 does not store it. */
  readonly progress?: number | undefined;
}

/** The interval from before the device became faster, and how long it has been faster. */
interface SlowerRhythm {
  readonly intervalUs: number;
  readonly fasterUs: number;
}

const MAX_GAPS = 9;
/** Messages closer together than this are parts of one report. */
const BURST_US = 500_000;
/**
 * Interval assumed for a device with on/off metrics and no heartbeat. It is offline after three intervals, which is a
 * day.
 */
const ON_CHANGE_INTERVAL_US = 8 * 3600e6;
/** A device is regular if this many recent intervals are similar. */
export const REGULAR_GAPS = 5;
/** Faster devices need no heartbeat: it would only delay their offline state. */
const MIN_HEARTBEAT_US = 120e6;
/** How long a device must report before its intervals count as its rhythm, and not as a set-up or a few events. */
const LEARNING_US = { regular: 120e6, irregular: MISSED_REPORTS * UNSEEN_HEARTBEAT_US };

export function updateReportCadence(before: ReportCadence | undefined, newestUs: number): ReportCadence {
  if (before === undefined) return { lastUs: newestUs, gapsUs: [] };
  const gapUs = newestUs - before.lastUs;
  if (gapUs < BURST_US) return before;
  const gapsUs = before.gapsUs.toSpliced(Infinity, 0, gapUs);
  if (gapsUs.length > MAX_GAPS) gapsUs.shift();
  const slower =
    before.slower === undefined
      ? findSlowerRhythm(before.gapsUs, gapUs)
      : ageSlowerRhythm(before.slower, gapsUs, gapUs);
  const progress = before.progress === 1 ? 1 : Math.min(1, progressOf(before) + progressFrom(gapsUs, gapUs));
  if (before.heartbeat === undefined && gapUs < MIN_HEARTBEAT_US) return { lastUs: newestUs, gapsUs, slower, progress };
  const run = { count: countRun(gapsUs, gapUs), quiet: 0, intervalUs: gapUs, durationUs: gapUs };
  return { lastUs: newestUs, gapsUs, slower, progress, heartbeat: learnHeartbeat(before.heartbeat, run) };
}

const countRun = (gapsUs: readonly number[], gapUs: number): number =>
  gapsUs.slice(-MIN_RUN).filter((each) => isSimilar(each, gapUs)).length;

/** Whether the longest recent interval keeps recurring, as in 1, 9, 1, 9 s from a device that sends each report in two parts. */
function repeatsCycle(gapsUs: readonly number[]): boolean {
  const longestUs = Math.max(...gapsUs);
  return gapsUs.length === MAX_GAPS && gapsUs.filter((gapUs) => isSimilar(gapUs, longestUs)).length >= MIN_RUN;
}

/** What the last of the intervals adds. A single pause counts only as much as the longest interval before it. */
function progressFrom(gapsUs: readonly number[], gapUs: number): number {
  if (countRun(gapsUs, gapUs) === MIN_RUN || repeatsCycle(gapsUs)) return gapUs / LEARNING_US.regular;
  return Math.min(gapUs, Math.max(0, ...gapsUs.slice(0, -1))) / LEARNING_US.irregular;
}

/** Without a stored share, a short list of intervals is the whole history, and a full one counts as learned. */
function progressOf({ progress, gapsUs }: ReportCadence): number {
  if (progress !== undefined || gapsUs.length === MAX_GAPS) return progress ?? 1;
  return gapsUs.reduce((sum, gapUs, index) => sum + progressFrom(gapsUs.slice(0, index + 1), gapUs), 0);
}

export const hasShownRhythm = (cadence: ReportCadence): boolean =>
  showsInterval(cadence.gapsUs.length) && progressOf(cadence) >= 1;

/** The rhythm that a much shorter interval interrupts. One or two long intervals are outages, and no rhythm. */
function findSlowerRhythm(earlierUs: readonly number[], gapUs: number): SlowerRhythm | undefined {
  if (countLonger(earlierUs, MISSED_REPORTS * gapUs) < MIN_RUN) return undefined;
  const [, second = 0, third = 0] = earlierUs.toSorted((a, b) => b - a);
  return { intervalUs: Math.min(second, MISSED_REPORTS * third), fasterUs: gapUs };
}

/** Undefined once the faster rhythm has outlasted the slower one, or the recent intervals show the slower one again. */
function ageSlowerRhythm(
  { intervalUs, fasterUs }: SlowerRhythm,
  gapsUs: readonly number[],
  gapUs: number,
): SlowerRhythm | undefined {
  const slowUs = intervalUs / MISSED_REPORTS;
  if (gapUs > slowUs) return countLonger(gapsUs, slowUs) < MIN_RUN ? { intervalUs, fasterUs: 0 } : undefined;
  // A pause between two bursts is not part of their rhythm.
  const lastedUs = fasterUs + Math.min(gapUs, recentIntervalUs(gapsUs));
  return lastedUs < intervalUs ? { intervalUs, fasterUs: lastedUs } : undefined;
}

function countLonger(gapsUs: readonly number[], thanUs: number): number {
  let count = 0;
  for (const gapUs of gapsUs) if (gapUs > thanUs) count += 1;
  return count;
}

/** The second longest interval, which covers irregular senders and ignores a single outage. */
function recentIntervalUs(gapsUs: readonly number[]): number {
  let longest = 0;
  let second = 0;
  for (const gapUs of gapsUs) {
    if (gapUs <= second) continue;
    second = Math.min(longest, gapUs);
    longest = Math.max(longest, gapUs);
  }
  return gapsUs.length < 3 ? longest : second;
}

/**
 * Returns the longest of the recent interval, the heartbeat and the interval from before a burst.
 *
 * @param hasSwitch the device has an on/off metric, so it may report only changes
 */
export function learnedIntervalUs(cadence: ReportCadence, hasSwitch: boolean): number {
  const { gapsUs, heartbeat, slower } = cadence;
  if (hasSwitch && !hasTimer(cadence)) return ON_CHANGE_INTERVAL_US;
  if (gapsUs.length === 0) return UNKNOWN_INTERVAL_US;
  return Math.max(heartbeat?.intervalUs ?? 0, slower?.intervalUs ?? 0, recentIntervalUs(gapsUs));
}

/** Similar intervals between much longer ones come from no timer: a door is open for about as long each time. */
function hasTimer(cadence: ReportCadence): boolean {
  const shortestUs = recentIntervalUs(cadence.gapsUs) / MISSED_REPORTS;
  return hasShownRhythm(cadence) && hasRegularInterval(cadence.gapsUs.filter((gapUs) => gapUs >= shortestUs));
}

/** Whether an interval is one of the placeholders for a device whose own is unknown. */
export function isAssumedInterval(intervalUs: number, cadence: ReportCadence | undefined): boolean {
  const isPlaceholder = intervalUs === UNKNOWN_INTERVAL_US || intervalUs === ON_CHANGE_INTERVAL_US;
  if (!isPlaceholder || cadence === undefined) return isPlaceholder;
  const { gapsUs, heartbeat, slower } = cadence;
  return ![...gapsUs, heartbeat?.intervalUs, slower?.intervalUs].includes(intervalUs);
}

export function hasRegularInterval(gapsUs: readonly number[]): boolean {
  return gapsUs.some((periodUs) => gapsUs.filter((gapUs) => isSimilar(gapUs, periodUs)).length >= REGULAR_GAPS);
}
