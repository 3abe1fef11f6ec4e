import { successResult } from '../../../core/result.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { errorOutcome, fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { deviceNotFound } from '../devices/stored-device.ts';
import { listConfiguredSeries, type ConfiguredSeries } from '../metrics/metric-settings.ts';

export interface MeterAddress {
  readonly id: string;
  readonly metric: string;
}

/** Finds a number, whether or not it is marked as a counter, and all series of its device. */
export async function findMeter(
  database: Queryable,
  { zones }: Actor,
  { id, metric }: MeterAddress,
): Promise<Outcome<{ readonly meter: ConfiguredSeries; readonly all: readonly ConfiguredSeries[] }>> {
  const seen = await database.query(`SELECT FROM devices d WHERE id = $1 AND ${deviceVisibleSql('$2')}`, [id, zones]);
  if (seen.rows.length === 0) return deviceNotFound(id);
  const all = await listConfiguredSeries(database, [id]);
  const meter = all.find(({ name }) => name === metric);
  const names = all.map(({ name, label }) => (label === null ? name : `${name} (${label})`)).join(', ') || 'none yet';
  if (meter === undefined) return errorOutcome('metric-unknown', `${id} has no metric ${metric}: it has ${names}`);
  if (meter.isNumber) return successResult({ meter, all });
  return fieldErrorOutcome('metric', `must be a number, but ${metric} is an on/off value or a text`);
}
