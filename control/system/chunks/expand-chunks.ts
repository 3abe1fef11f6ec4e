import { MAX_CHUNK_SPAN_US } from '../../../core/telemetry/chunk/chunk.ts';
import { DAY_US } from '../../../core/time/units.ts';
import { listPartitions } from '../../../platform/postgres/partitioned-tables.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import { restoreMinutes } from '../../../platform/postgres/readings/drop-minutes.ts';
import type { DatabaseStore } from '../../stores.ts';

/** About 80 messages and 25,000 readings, in a statement that is short even on the embedded database. */
const PAGES_PER_BATCH = 4;

/** One statement, so that readers and writers see each reading in exactly one table. The rollups already count it. */
const moveToRows = (partition: string): string => `
  WITH moved AS (DELETE FROM ${partition} WHERE ctid >= $1::tid AND ctid < $2::tid RETURNING *)
  INSERT INTO readings (device_id, metric_id, time, value, received_at, late, held)
  SELECT c.device_id, get_byte(c.metrics, metric_index), s.time, s.value, c.received_at, s.sample < c.late_samples, c.held
  FROM moved c
  CROSS JOIN LATERAL unnest(ARRAY(SELECT generate_series(0, length(c.metrics) - 1))) AS metric_index
  CROSS JOIN LATERAL chunk_samples(c.first_at, c.last_at, c.samples, c.data, c.jitter, metric_index) s
  ON CONFLICT DO NOTHING`;

/** Like `moveToRows`, for a few packed rows after a key. Pages would not bound it, because large values are stored apart. */
const unpackToRows = (partition: string, hasMinutes: boolean): string => `
  WITH moved AS (
    DELETE FROM ${partition} WHERE ctid = ANY(ARRAY(
      SELECT ctid FROM ${partition} WHERE device_id >= $1 ${hasMinutes ? 'AND minuteless_metrics IS NULL' : ''}
      ORDER BY device_id LIMIT 2)) RETURNING *),
  inserted AS (
    INSERT INTO readings (device_id, metric_id, time, value, received_at, late, held)
    SELECT p.device_id, get_byte(p.metrics, metric_index), s.* FROM moved p
    CROSS JOIN LATERAL unnest(ARRAY(SELECT generate_series(0, length(p.metrics) - 1))) AS metric_index
    CROSS JOIN LATERAL packed_samples(p.first_at, p.step_ms, p.samples, p.data, p.timing, metric_index) s
    ON CONFLICT DO NOTHING RETURNING 1)
  SELECT max(device_id) AS device, (SELECT count(*)::integer FROM inserted) AS readings FROM moved HAVING count(*) > 0`;

/** Stores all dropped minute rollups again. Disable dropping first. */
export async function expandMinutes({ database }: DatabaseStore): Promise<void> {
  for (const { name } of await listPartitions(database, 'packed_readings')) await restoreMinutes(database, name);
}

/** Converts packed days as `expandStoredChunks` converts chunks. Disable packing first. */
export async function* expandPackedDays({ database }: DatabaseStore): AsyncGenerator<number> {
  for (const { name, endMs } of await listPartitions(database, 'packed_readings')) {
    const unpack = unpackToRows(name, await restoreMinutes(database, name));
    await new PartitionCreator(database).ensureFor('readings', [endMs * 1000 - DAY_US]);
    for (let device = ''; ;) {
      const [moved] = (await database.query<{ device: string; readings: number }>(unpack, [device])).rows;
      if (moved === undefined) break;
      device = moved.device;
      yield moved.readings;
    }
    await database.query(`VACUUM ${name}`);
  }
}

/**
 * Converts all chunks to rows of `readings`, and yields the number of readings after each batch. It can be interrupted
 * and run again, and services can keep running. Chunks that are stored meanwhile may be missed, so disable them first.
 */
export async function* expandStoredChunks({ database }: DatabaseStore): AsyncGenerator<number> {
  for (const { name, endMs } of await listPartitions(database, 'chunks')) {
    const { rows } = await database.query<{ pages: number }>(
      `SELECT (pg_relation_size($1::regclass) / current_setting('block_size')::integer)::integer AS pages`,
      [name],
    );
    const pages = rows[0]?.pages ?? 0;
    if (pages === 0) continue;
    // A chunk can start on the day before its partition's.
    const startUs = endMs * 1000 - DAY_US;
    await new PartitionCreator(database).ensureFor('readings', [startUs - MAX_CHUNK_SPAN_US, startUs]);
    for (let page = 0; page < pages; page += PAGES_PER_BATCH) {
      const range = [page, page + PAGES_PER_BATCH].map((each) => `(${each},0)`);
      yield (await database.query(moveToRows(name), range)).rowCount ?? 0;
    }
    await database.query(`VACUUM ${name}`);
  }
}
