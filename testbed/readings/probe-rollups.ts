import type { Pool } from 'pg';
import { DAY_MS } from '../../core/time/units.ts';
import { PartitionCreator } from '../../platform/postgres/partitions.ts';
import { thresholdRule } from '../registry/threshold-rule.ts';
import { deviceRegistration } from '../registry/registrations.ts';
import { Registry } from '../registry/registry.ts';

/**
 * Adds thermometers with a limit of 8 °C, and the minute rollups of one reading every ten minutes.
 * @param valueSql the temperature, given the reading's `time` and number `n`
 */
export async function seedProbes(
  database: Pool,
  ids: readonly string[],
  first: string,
  last: string,
  valueSql: string,
) {
  const registry = new Registry(database);
  await registry.registerDevices(ids.map((id) => deviceRegistration(id)));
  const scope = { metrics: ['temperature'], devices: [...ids] };
  await registry.applyRules([thresholdRule({ id: `warm-${ids[0]}`, scope, limit: 8, clear_limit: 8 })]);
  const length = (Date.parse(last) - Date.parse(first)) / DAY_MS + 2;
  const daysUs = Array.from({ length }, (_, day) => (Date.parse(first) + day * DAY_MS) * 1000);
  await new PartitionCreator(database).ensureFor('readings_minute', daysUs);
  await database.query(
    `INSERT INTO metrics (device_id, metric_id, name, unit) SELECT id, 1, 'temperature', 'Cel' FROM unnest($1::text[]) id`,
    [ids],
  );
  // A week per statement stays within the statement timeout.
  for (let week = 0; week < length / 7; week += 1) {
    await database.query(
      `INSERT INTO readings_minute (device_id, metric_id, time, readings, numbers, sum, min, max)
     SELECT id, 1, time, 1, 1, value, value, value
     FROM (SELECT time, (${valueSql})::float8 AS value
           FROM generate_series($2::timestamptz, $3, '10 minutes') WITH ORDINALITY series (time, n)
           WHERE n / 1008 = $4) readings,
       unnest($1::text[]) id`,
      [ids, first, last, week],
    );
  }
}
