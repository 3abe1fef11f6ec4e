import { listPartitions, PARTITIONED_TABLES, type Partition } from '../../../platform/postgres/partitioned-tables.ts';
import type { DatabaseStore } from '../../stores.ts';
import { GROWING_TABLES, type GrowingTable } from './policies.ts';

export interface StoredTable {
  readonly table: GrowingTable;
  readonly bytes: number;
  /** Oldest first; empty for an unpartitioned table. */
  readonly partitions: readonly Partition[];
}

/** The tables that grow with time, with their size on disk. */
export async function listGrowingTables({ database }: DatabaseStore): Promise<readonly StoredTable[]> {
  const partitioned = [...PARTITIONED_TABLES, 'audit_entries' as const].map(async (table) => {
    const partitions = await listPartitions(database, table);
    return { table, partitions, bytes: partitions.reduce((sum, partition) => sum + partition.bytes, 0) };
  });
  const { rows } = await database.query<{ table: GrowingTable; bytes: number }>(
    `SELECT name AS table, pg_total_relation_size(c.oid)::float8 AS bytes
     FROM unnest($1::text[]) WITH ORDINALITY AS given (name, place)
     JOIN pg_class c ON c.oid = to_regclass(name) AND c.relkind = 'r' ORDER BY place`,
    [GROWING_TABLES],
  );
  return [...(await Promise.all(partitioned)), ...rows.map((row) => ({ ...row, partitions: [] }))];
}
