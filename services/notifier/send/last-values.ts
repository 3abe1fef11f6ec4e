import { loadSeriesAs } from '../../../control/fleet/readings/series-views.ts';
import { isUnlisted, listConfiguredSeries } from '../../../control/fleet/metrics/metric-settings.ts';
import { archivedMetricName } from '../../../core/telemetry/archived-metric.ts';
import { HOUR_US } from '../../../core/time/units.ts';
import { readLatestReadings } from '../../../platform/postgres/readings/read-series.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import type { LastValue } from '../messages/notification-details.ts';

/** More would not fit a lock screen. */
const MAX_VALUES = 3;
/** One sample of a position or a waveform tells nothing, and neither does a number without a unit. */
const UNTOLD_UNITS: ReadonlySet<string | null> = new Set([null, 'lat', 'lon', 'm/s2']);

/** What a device measured in the last hour before it went offline, temperatures first. */
export async function loadLastValues(database: Queryable, device: string, offlineUs: number): Promise<LastValue[]> {
  const all = await listConfiguredSeries(database, [device]);
  const told = all
    .filter(({ unit, isHidden }) => !isHidden && !UNTOLD_UNITS.has(unit))
    .filter(({ name }) => archivedMetricName.originalOf(name) === undefined)
    .sort((a, b) => Number(b.unit === 'Cel') - Number(a.unit === 'Cel'));
  const series = await loadSeriesAs(database, told, 'corrected');
  const newest = await readLatestReadings(database, series, { fromUs: offlineUs - HOUR_US });
  const values = series.flatMap((each, index) => {
    const reading = newest[index];
    if (typeof reading?.value !== 'number' || isUnlisted(each, reading.timeUs)) return [];
    return [{ metric: each.name, unit: each.unit, value: reading.value }];
  });
  return values.slice(0, MAX_VALUES);
}
