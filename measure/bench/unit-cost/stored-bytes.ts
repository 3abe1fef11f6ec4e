import type { Pool } from 'pg';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { queryNumber } from '../query-number.ts';

const SCAN_COUNT = 1000;

/** Redis memory in bytes by key type, such as `replay` for `tt:{12}:replay:<thumbprint>`. */
export async function readRedisBytesByKeyType(redis: Redis): Promise<ReadonlyMap<string, number>> {
  const bytes = new Map<string, number>();
  let cursor = '0';
  do {
    const [next, keys] = await redis.scan(cursor, 'COUNT', SCAN_COUNT);
    cursor = next;
    const pipeline = redis.pipeline();
    for (const key of keys) pipeline.memory('USAGE', key, 'SAMPLES', 0);
    const replies = (await pipeline.exec()) ?? [];
    for (const [index, key] of keys.entries()) {
      const [, , purpose = ''] = key.split(':');
      // The registry has one key per type, so the same key segment identifies it.
      bytes.set(purpose, (bytes.get(purpose) ?? 0) + Number(replies[index]?.[1] ?? 0));
    }
  } while (cursor !== '0');
  return bytes;
}

export async function readRedisInfoField(redis: Redis, name: string): Promise<number> {
  const value = new RegExp(`^${name}:(\\d+)`, 'm').exec(await redis.info('everything'))?.[1];
  if (value === undefined) throw new Error(`Redis INFO has no field ${name}`);
  return Number(value);
}

const GROUPS = {
  readings: ['readings', 'chunks', 'packed_readings'],
  rollups: ['readings_minute', 'readings_hour'],
  registry: ['devices', 'device_keys', 'api_keys', 'metrics', 'device_clocks'],
} as const;

export async function readDatabaseBytes(database: Pool) {
  const sizeOf = (tables: readonly string[]) =>
    queryNumber(
      database,
      `SELECT coalesce(sum(pg_total_relation_size(part.relid)), 0)
       FROM unnest($1::text[]) AS name JOIN pg_class ON oid = to_regclass(name)
       CROSS JOIN LATERAL (
         SELECT relid FROM pg_partition_tree(oid) WHERE isleaf UNION SELECT oid WHERE relkind = 'r'
       ) AS part`,
      [tables],
    );
  const wal = await queryNumber(database, `SELECT pg_current_wal_lsn() - '0/0'`);
  return {
    /** Table sizes include indexes. */
    readings: await sizeOf(GROUPS.readings),
    rollups: await sizeOf(GROUPS.rollups),
    registry: await sizeOf(GROUPS.registry),
    /** Total WAL bytes written. */
    wal,
  };
}

export async function countMinuteRollups(database: Pool): Promise<number> {
  return await queryNumber(database, 'SELECT count(*) FROM readings_minute');
}
