import type { Pool } from 'pg';
import { DAY_MS } from '../../../core/time/units.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import { queryNumber } from '../query-number.ts';

export interface SeededHistory {
  /** Total readings in the database after the write. */
  readonly readings: number;
  readonly fromMs: number;
  readonly toMs: number;
}

/** `sql` is the value of the reading at `time`, which is number `n` of its day. */
const TEMPERATURE = { name: 'temperature', unit: 'Cel', sql: '20 + 5 * sin(n / 1000.0)' };

interface HistoryOptions {
  readonly readings: number;
  readonly days: number;
  readonly metric?: typeof TEMPERATURE;
  /** Defaults to the last midnight. */
  readonly toMs?: number;
}

/** Batch size that keeps each statement within the statement timeout. */
const ROWS_PER_STATEMENT = 500_000;

/**
 * Writes `readings` readings per device, spread evenly over the past `days`, and the rollups that the worker would have
 * built.
 */
export async function seedReadingHistory(
  database: Pool,
  devices: readonly string[],
  { readings, days, metric = TEMPERATURE, toMs = Math.floor(Date.now() / DAY_MS) * DAY_MS }: HistoryOptions,
): Promise<SeededHistory> {
  const fromMs = toMs - days * DAY_MS;
  const partitions = new PartitionCreator(database);
  const daysUs = Array.from({ length: days }, (_, day) => (fromMs + day * DAY_MS) * 1000);
  for (const table of ['readings', 'readings_minute', 'readings_hour', 'device_hours'] as const) {
    await partitions.ensureFor(table, [...daysUs, toMs * 1000 - 1]);
  }
  await database.query(
    `INSERT INTO metrics (device_id, metric_id, name, unit) SELECT id, 1, $2, $3 FROM unnest($1::text[]) id`,
    [devices, metric.name, metric.unit],
  );
  const stepUs = Math.round((days * DAY_MS * 1000) / readings);
  const perDay = Math.ceil(readings / days);
  const together = Math.max(1, Math.floor(ROWS_PER_STATEMENT / perDay));
  for (let first = 0; first < devices.length; first += together) {
    const some = devices.slice(first, first + together);
    for (const [day, fromUs] of daysUs.entries()) {
      await database.query(
        `INSERT INTO readings (device_id, metric_id, time, value, received_at, late)
         SELECT id, 1, time, ${metric.sql}, time, false
         FROM unnest($1::text[]) id,
              (SELECT n, timestamptz 'epoch' + ($2::bigint + n * $3::bigint) * interval '1 microsecond' AS time
               FROM generate_series(0, $4::bigint - 1) n) made`,
        [some, fromUs, stepUs, Math.min(perDay, readings - day * perDay)],
      );
    }
    await writeRollups(database, some);
  }
  await database.query('VACUUM ANALYZE');
  return { readings: await queryNumber(database, 'SELECT sum(readings) FROM readings_hour'), fromMs, toMs };
}

export async function writeRollups(database: Pool, devices: readonly string[]): Promise<void> {
  const sums = 'count(*), count(value), sum(value), min(value), max(value)';
  for (const [table, unit] of [
    ['readings_minute', 'minute'],
    ['readings_hour', 'hour'],
  ] as const) {
    await database.query(
      `INSERT INTO ${table} (device_id, metric_id, time, readings, numbers, sum, min, max)
       SELECT device_id, metric_id, date_trunc('${unit}', time, 'UTC'), ${sums} FROM readings
       WHERE device_id = ANY($1) GROUP BY 1, 2, 3`,
      [devices],
    );
  }
  await database.query(
    `INSERT INTO device_hours (device_id, time, samples, heard, packs)
     SELECT device_id, time, 60, 60, sum(readings) OVER (PARTITION BY device_id ORDER BY time) FROM readings_hour
     WHERE device_id = ANY($1) ON CONFLICT DO NOTHING`,
    [devices],
  );
}
