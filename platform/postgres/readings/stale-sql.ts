/** The definition in core/telemetry/stale.ts, for statements that join `devices d` and `metrics m`. */
import { MISSED_REPORTS, UNKNOWN_INTERVAL_US } from '../../../core/telemetry/expected-interval.ts';
import { MIN_STALE_AFTER_S, staleAfterS } from '../../../core/telemetry/stale.ts';

/** An operator's interval replaces the learned one. */
const DEVICE_S = `greatest(${MIN_STALE_AFTER_S}, coalesce(${MISSED_REPORTS} * d.report_interval_s, d.stale_after_s, ${staleAfterS(UNKNOWN_INTERVAL_US)}))`;
/** A series without a rhythm of its own has its device's. */
const SERIES_S = `coalesce(m.stale_after_s, d.stale_after_s, ${DEVICE_S})`;
/** Until it is learned, numbers count as periodic, and on/off values, texts and sums as changes. */
export const SENDS_CHANGES = 'coalesce(m.sends_changes, m.is_number IS FALSE)';

/** The fields of `StaleLimits`. */
export const STALE_LIMIT_COLUMNS = `${DEVICE_S} AS "deviceS", ${SERIES_S} AS "seriesS",
  ${SENDS_CHANGES} AS "sendsChanges", d.disabled AS "isDisabled"`;

/** Takes expressions for the times of the series' newest reading, and of its device's. */
export function isStaleSql(time: string, deviceTime: string): string {
  return `(d.disabled OR extract(epoch FROM now() - ${deviceTime}) > ${DEVICE_S}
             OR NOT ${SENDS_CHANGES} AND extract(epoch FROM ${deviceTime} - ${time}) > ${SERIES_S})`;
}
