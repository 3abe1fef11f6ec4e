/** Learns how often a device reports, from the times between its messages. */

export interface Cadence {
  /** Newest reading of the last message that counted, by the device's clock. */
  readonly lastUs: number;
  /** Oldest first. */
  readonly gapsUs: readonly number[];
}

const MAX_GAPS = 9;
/** Messages closer together than this are parts of one report. */
const BURST_US = 500_000;
/** Assumed for a device with on/off metrics and no heartbeat: it is offline after three intervals, which is a day. */
const ON_CHANGE_INTERVAL_US = 8 * 3600e6;
/** Assumed after a single report: offline after an hour. */
const FIRST_INTERVAL_US = 1200e6;
/** A heartbeat: this many of the recent gaps are within this share of one of them. */
const HEARTBEAT = { gaps: 5, tolerance: 0.15 };

export function addReport(before: Cadence | undefined, newestUs: number): Cadence {
  if (before === undefined) return { lastUs: newestUs, gapsUs: [] };
  const gapUs = newestUs - before.lastUs;
  if (gapUs < BURST_US) return before;
  const gapsUs = before.gapsUs.slice(1 - MAX_GAPS);
  gapsUs.push(gapUs);
  return { lastUs: newestUs, gapsUs };
}

/**
 * The second longest recent gap: it covers irregular senders, and one outage does not change it.
 *
 * @param hasSwitch the device has an on/off metric, so it may report only changes
 */
export function learnedIntervalUs({ gapsUs }: Cadence, hasSwitch: boolean): number {
  if (hasSwitch && !hasHeartbeat(gapsUs)) return ON_CHANGE_INTERVAL_US;
  let longest = 0;
  let second = 0;
  for (const gapUs of gapsUs) {
    second = Math.max(second, Math.min(longest, gapUs));
    longest = Math.max(longest, gapUs);
  }
  return gapsUs.length === 0 ? FIRST_INTERVAL_US : gapsUs.length < 3 ? longest : second;
}

export function hasHeartbeat(gapsUs: readonly number[]): boolean {
  const matches = (periodUs: number): number =>
    gapsUs.filter((gapUs) => Math.abs(gapUs - periodUs) <= HEARTBEAT.tolerance * periodUs).length;
  return gapsUs.some((periodUs) => matches(periodUs) >= HEARTBEAT.gaps);
}
