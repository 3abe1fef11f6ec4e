/** Learns how often a device reports, from the times between its messages. */

export interface ReportCadence {
  /** Time of the newest reading of the last counted message, by the device's clock. */
  readonly lastUs: number;
  /** Recent intervals between reports, oldest first. */
  readonly gapsUs: readonly number[];
}

const MAX_GAPS = 9;
/** Messages closer together than this are parts of one report. */
const BURST_US = 500_000;
/**
 * Interval assumed for a device with on/off metrics and no heartbeat. It is offline after three intervals, which is a
 * day.
 */
const ON_CHANGE_INTERVAL_US = 8 * 3600e6;
/** Interval assumed after a single report, so that the device is offline after an hour. */
const FIRST_INTERVAL_US = 1200e6;
/** A device has a heartbeat if this many of its recent intervals are within this tolerance of one of them. */
const HEARTBEAT = { gaps: 5, tolerance: 0.15 };

export function updateReportCadence(before: ReportCadence | undefined, newestUs: number): ReportCadence {
  if (before === undefined) return { lastUs: newestUs, gapsUs: [] };
  const gapUs = newestUs - before.lastUs;
  if (gapUs < BURST_US) return before;
  const gapsUs = before.gapsUs.slice(1 - MAX_GAPS);
  gapsUs.push(gapUs);
  return { lastUs: newestUs, gapsUs };
}

/**
 * Returns the second longest recent interval, which covers irregular senders and ignores a single outage.
 *
 * @param hasSwitch the device has an on/off metric, so it may report only changes
 */
export function learnedIntervalUs({ gapsUs }: ReportCadence, hasSwitch: boolean): number {
  if (hasSwitch && !hasRegularInterval(gapsUs)) return ON_CHANGE_INTERVAL_US;
  let longest = 0;
  let second = 0;
  for (const gapUs of gapsUs) {
    second = Math.max(second, Math.min(longest, gapUs));
    longest = Math.max(longest, gapUs);
  }
  return gapsUs.length === 0 ? FIRST_INTERVAL_US : gapsUs.length < 3 ? longest : second;
}

/** Whether an interval is one of the placeholders for a device whose own is unknown. */
export function isAssumedInterval(intervalUs: number, cadence: ReportCadence | undefined): boolean {
  const isPlaceholder = intervalUs === FIRST_INTERVAL_US || intervalUs === ON_CHANGE_INTERVAL_US;
  return isPlaceholder && cadence?.gapsUs.includes(intervalUs) !== true;
}

export function hasRegularInterval(gapsUs: readonly number[]): boolean {
  const matches = (periodUs: number): number =>
    gapsUs.filter((gapUs) => Math.abs(gapUs - periodUs) <= HEARTBEAT.tolerance * periodUs).length;
  return gapsUs.some((periodUs) => matches(periodUs) >= HEARTBEAT.gaps);
}
