import { successResult } from '../../../core/result.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { deviceNotFound } from '../devices/stored-device.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { listSeries, readSeries } from '../../../platform/postgres/readings/read-series.ts';
import { formatTimestamptz } from '../../../platform/postgres/readings/series-query.ts';
import { findVoidAt } from '../../../core/records/voids.ts';
import { loadSeriesAs } from './series-views.ts';

/** A reading as returned by the API and printed by the CLI. */
export interface StoredReading {
  /** ISO 8601 with microsecond precision. */
  readonly time: string;
  readonly metric: string;
  readonly value: number | string | boolean | null;
  readonly sum: number | null;
  readonly unit: string | null;
  readonly received_at: string;
  readonly late: boolean;
  /** Present if a void covers it. */
  readonly void?: true;
}

export interface ReadingsQuery {
  readonly device: string;
  readonly metrics: readonly string[] | undefined;
  /** Time range in Unix microseconds; `toUs` is exclusive. */
  readonly fromUs: number | undefined;
  readonly toUs: number | undefined;
  readonly limit: number;
}

/**
 * Returns a device's newest readings in ascending time order. An unknown metric name is an error, so that a typo is not
 * mistaken for a broken sensor.
 */
export async function listReadings(
  { database }: DatabaseStore,
  actor: Actor,
  query: ReadingsQuery,
): Promise<Outcome<readonly StoredReading[]>> {
  const { device, metrics, fromUs, toUs, limit } = query;
  const visible = await database.query(`SELECT FROM devices d WHERE id = $1 AND ${deviceVisibleSql('$2')}`, [
    device,
    actor.zones,
  ]);
  if (visible.rowCount === 0) return deviceNotFound(device);
  const all = await listSeries(database, [device]);
  const names = all.map(({ name }) => name);
  const unknown = metrics?.find((metric) => !names.includes(metric));
  if (unknown !== undefined) {
    return errorOutcome(
      'metric-unknown',
      `${device} has no metric ${unknown}: it has ${names.join(', ') || 'none yet'}`,
    );
  }
  const series = all.filter(({ name }) => metrics?.includes(name) ?? true).reverse();
  const stored = await loadSeriesAs(database, series, 'stored');
  const found = await readSeries(database, stored, { fromUs, toUs, limit, newest: true });
  const readings = (await loadSeriesAs(database, series, 'kept'))
    .flatMap(({ name, unit, voids }, index) => (found[index] ?? []).map((reading) => ({ name, unit, voids, reading })))
    .sort((a, b) => a.reading.timeUs - b.reading.timeUs);
  return successResult(
    readings.slice(Math.max(0, readings.length - limit)).map(({ name, unit, voids, reading }) => {
      const { timeUs, sum, late, receivedUs, value } = reading;
      return {
        time: formatTimestamptz(timeUs),
        metric: name,
        unit,
        sum,
        late,
        received_at: formatTimestamptz(receivedUs),
        value,
        ...(findVoidAt(voids, timeUs) && { void: true as const }),
      };
    }),
  );
}
