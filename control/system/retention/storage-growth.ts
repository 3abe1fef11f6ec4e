import type { GrowthRate } from '../../../core/health/disk-space.ts';
import { DAY_S } from '../../../core/time/units.ts';
import { listPartitions, PARTITIONED_TABLES, type Partition } from '../../../platform/postgres/partitioned-tables.ts';
import type { DatabaseStore } from '../../stores.ts';
import { RETENTION_TABLES, type RetentionTable } from './policies.ts';

export interface TableStorageUsage {
  readonly table: RetentionTable;
  readonly bytes: number;
  /** Oldest first; empty for an unpartitioned table. */
  readonly partitions: readonly Partition[];
}

export async function listTableStorageUsage({ database }: DatabaseStore): Promise<readonly TableStorageUsage[]> {
  const partitioned = [...PARTITIONED_TABLES, 'audit_entries' as const].map(async (table) => {
    const partitions = await listPartitions(database, table);
    return { table, partitions, bytes: partitions.reduce((sum, partition) => sum + partition.bytes, 0) };
  });
  const { rows } = await database.query<{ table: RetentionTable; bytes: number }>(
    `SELECT name AS table, pg_total_relation_size(c.oid)::float8 AS bytes
     FROM unnest($1::text[]) WITH ORDINALITY AS given (name, place)
     JOIN pg_class c ON c.oid = to_regclass(name) AND c.relkind = 'r' ORDER BY place`,
    [RETENTION_TABLES],
  );
  return [...(await Promise.all(partitioned)), ...rows.map((row) => ({ ...row, partitions: [] }))];
}

export const STORAGE_SAMPLE_INTERVAL_S = 120;
/** A longer gap between samples is downtime, which would dilute the rate. */
const MAX_GAP_S = 3 * STORAGE_SAMPLE_INTERVAL_S;

export interface StorageGrowth {
  readonly bytes: number;
  /** Undefined until there are two samples. */
  readonly rate: GrowthRate | undefined;
}

export async function loadStorageGrowth({ database }: DatabaseStore): Promise<StorageGrowth> {
  const size = await database.query<{ bytes: number }>('SELECT pg_database_size(current_database())::float8 AS bytes');
  return { bytes: size.rows[0]?.bytes ?? 0, rate: await loadGrowthRate({ database }) };
}

/** Net growth over the last 24 hours of samples, which spans one cycle of daily partition drops. */
export async function loadGrowthRate({ database }: DatabaseStore): Promise<GrowthRate | undefined> {
  const rates = await database.query<GrowthRate>(
    `SELECT (sum(grown) / sum(seconds) * ${DAY_S})::float8 AS "bytesPerDay", sum(seconds)::float8 AS "measuredS",
            demo_filling AS "isTemporary"
     FROM (SELECT demo_filling, bytes - lag(bytes) OVER by_time AS grown, extract(epoch FROM time - lag(time) OVER by_time) AS seconds
           FROM storage_samples WHERE time > now() - interval '24 hours' WINDOW by_time AS (ORDER BY time)) intervals
     WHERE seconds <= $1 AND (NOT demo_filling OR EXISTS (SELECT FROM demo WHERE state = 'installed'))
     GROUP BY demo_filling ORDER BY demo_filling LIMIT 1`,
    [MAX_GAP_S],
  );
  return rates.rows[0];
}

const LOOPBACK = new Set(['127.0.0.1', 'localhost', '[::1]']);

/** The data directory of a PostgreSQL server on this machine. */
export async function findLocalDataDirectory({ database }: DatabaseStore, url: string): Promise<string | undefined> {
  if (!LOOPBACK.has(URL.parse(url)?.hostname ?? '')) return undefined;
  // The setting is hidden from unprivileged roles. A server behind a published container port has another address.
  const { rows } = await database.query<{ setting: string }>(
    `SELECT setting FROM pg_settings WHERE name = 'data_directory' AND host(inet_server_addr()) IN ('127.0.0.1', '::1')`,
  );
  return rows[0]?.setting;
}
