import type { Pool } from 'pg';
import { packClosedDays } from '../../../control/system/chunks/pack-closed-days.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';

const DAYS = 25;
/** The newest days are still rows, and the others are packed. */
const ROW_DAYS = 3;
const METRICS = 4;
const ROWS_PER_STATEMENT = 20_000;
/** With rows of another device in it, no partition can simply be truncated. */
const NEIGHBOUR_SAMPLES_PER_DAY = 1440;

const INSERT_ROWS = `
  INSERT INTO readings (device_id, metric_id, time, value, received_at, late)
  SELECT $1, metric_id, time, round((20 + 5 * sin(n / 1000.0))::numeric, 2), time, false
  FROM (SELECT n, $2::timestamptz + n * $3::integer * interval '1 millisecond' AS time FROM generate_series($4::integer, $5) n) made,
    generate_series(1, ${METRICS}) metric_id`;

const COPY_PACKED_DAY = `
  INSERT INTO packed_readings (first_at, last_at, min_received_at, max_received_at, step_ms, samples, late_samples, device_id, metrics, data, timing)
  SELECT first_at - back, last_at - back, min_received_at - back, max_received_at - back, step_ms, samples, late_samples, device_id, metrics, data, timing
  FROM packed_readings, (SELECT $2::integer * interval '24 hours') shift (back) WHERE last_at >= $1`;

const insertRollups = (unit: 'minute' | 'hour'): string => `
  INSERT INTO readings_${unit} (device_id, metric_id, time, readings, numbers, sum, min, max)
  SELECT device_id, metric_id, time, 1, 1, 20, 20, 20
  FROM metrics, generate_series($1::timestamptz, $1::timestamptz + interval '1439 minutes', interval '1 ${unit}') time
  WHERE device_id = ANY($2)`;

/** Stores about this many readings of a device as a sensor leaves them: packed days, recent rows and rollups. Returns how many. */
export async function seedDevice(database: Pool, device: string, neighbour: string, readings: number): Promise<number> {
  const todayMs = Math.floor(Date.now() / DAY_MS) * DAY_MS;
  const daysMs = Array.from({ length: DAYS }, (_, age) => todayMs - (age + 1) * DAY_MS);
  const packedDayMs = todayMs - (ROW_DAYS + 1) * DAY_MS;
  const samplesPerDay = Math.ceil(readings / DAYS / METRICS);
  const partitions = new PartitionCreator(database);
  const daysUs = daysMs.map((dayMs) => dayMs * 1000);
  for (const table of ['readings', 'packed_readings', 'readings_minute', 'readings_hour'] as const) {
    await partitions.ensureFor(table, daysUs);
  }
  await database.query(
    `INSERT INTO metrics (device_id, metric_id, name, unit, is_number)
     SELECT id, n, 'probe_' || n, 'Cel', true FROM unnest($1::text[]) id, generate_series(1, ${METRICS}) n`,
    [[device, neighbour]],
  );
  for (const dayMs of daysMs.filter((each) => each >= packedDayMs)) {
    await insertDay(database, device, dayMs, samplesPerDay);
    await insertDay(database, neighbour, dayMs, NEIGHBOUR_SAMPLES_PER_DAY);
  }
  await packClosedDays({ database }, { endedByMs: packedDayMs + DAY_MS, shardCount: 1, mayDropMinutes: () => false });
  for (let back = 1; back < DAYS - ROW_DAYS; back += 1) {
    await database.query(COPY_PACKED_DAY, [new Date(packedDayMs), back]);
  }
  for (const dayMs of daysMs) {
    for (const unit of ['minute', 'hour'] as const) {
      await database.query(insertRollups(unit), [new Date(dayMs), [device, neighbour]]);
    }
  }
  await database.query('ANALYZE');
  return await countReadings(database, device);
}

async function insertDay(database: Pool, device: string, dayMs: number, samples: number): Promise<void> {
  const stepMs = Math.floor(DAY_MS / samples);
  const perStatement = ROWS_PER_STATEMENT / METRICS;
  for (let first = 0; first < samples; first += perStatement) {
    const last = Math.min(samples, first + perStatement) - 1;
    await database.query(INSERT_ROWS, [device, new Date(dayMs), stepMs, first, last]);
  }
}

export async function countReadings(database: Pool, device: string): Promise<number> {
  const { rows } = await database.query<{ count: number }>(
    `SELECT ((SELECT count(*) FROM readings WHERE device_id = $1)
       + (SELECT coalesce(sum(samples * length(metrics)), 0) FROM packed_readings WHERE device_id = $1))::int AS count`,
    [device],
  );
  return rows[0]?.count ?? 0;
}
