/**
 * The one definition of a stale value: its device has fallen silent, or has gone on without it, for three intervals and
 * at least 30 s. A series that sends only changes is stale only with its device.
 */
import { MISSED_REPORTS } from './expected-interval.ts';

export const MIN_STALE_AFTER_S = 30;

export const staleAfterS = (intervalUs: number): number =>
  Math.max(MIN_STALE_AFTER_S, (MISSED_REPORTS * intervalUs) / 1e6);

/** What the database knows of a series' rhythm. */
export interface StaleLimits {
  /** The longest silence of its device. */
  readonly deviceS: number;
  /** The most that it may lag behind its device's newest reading. */
  readonly seriesS: number;
  readonly sendsChanges: boolean;
  readonly isDisabled: boolean;
}

/**
 * Grafana cannot call this, so `isStaleSql` says the same.
 *
 * @param timeUs time of the series' newest reading
 * @param deviceUs time of the device's newest reading of any metric, if it is known
 */
export function isStale(limits: StaleLimits, timeUs: number, deviceUs: number | undefined, nowUs: number): boolean {
  const reachedUs = Math.max(timeUs, deviceUs ?? -Infinity);
  if (limits.isDisabled || nowUs - reachedUs > limits.deviceS * 1e6) return true;
  return !limits.sendsChanges && reachedUs - timeUs > limits.seriesS * 1e6;
}
