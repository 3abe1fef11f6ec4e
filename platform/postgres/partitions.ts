import type { Pool } from 'pg';
import { DAY_US } from '../../core/time/units.ts';
import { PARTITION_PERIODS, type PartitionedTable } from './partitioned-tables.ts';
import { inTransaction } from './transaction.ts';

/** Advisory lock key for creating partitions: "part" in ASCII. */
const PARTITIONS_LOCK = 0x70617274;

/**
 * Tables whose recent rows are updated often. A lower fill factor allows HOT updates; without it, updates take 50 %
 * longer and the table grows to four times its size.
 */
const UPDATE_HEAVY_TABLES: ReadonlySet<PartitionedTable> = new Set([
  'readings_minute',
  'readings_hour',
  'device_hours',
]);

/** SQL that creates the index of a partition of `chunks`, whose parent table has none to inherit. */
export const chunkPartitionIndexSql = (partition: string): string =>
  `CREATE UNIQUE INDEX ON ${partition} (device_id, last_at, metrics)`;

/** The range of one partition. Dates are UTC, such as `2026-11-21`. */
interface PartitionRange {
  readonly suffix: string;
  readonly from: string;
  readonly to: string;
}

/** Creates daily or monthly partitions (UTC bounds) on demand and caches which ones exist. */
export class PartitionCreator {
  readonly #database: Pool;
  readonly #existing = new Set<string>();

  constructor(database: Pool) {
    this.#database = database;
  }

  async ensureFor(table: PartitionedTable, timesUs: Iterable<number>): Promise<void> {
    const days = new Set<number>();
    for (const timeUs of timesUs) days.add(Math.floor(timeUs / DAY_US));
    for (const day of days) {
      const range = PARTITION_PERIODS[table] === 'day' ? dayOf(day) : monthOf(day);
      const partition = `${table}_p${range.suffix}`;
      if (this.#existing.has(partition)) continue;
      await this.#create(partition, table, range);
      this.#existing.add(partition);
    }
  }

  /** Clears the cache. Call after a failure: the database may have been replaced, or a partition dropped. */
  clearCache(): void {
    this.#existing.clear();
  }

  /**
   * Creates the table and then attaches it: CREATE TABLE … PARTITION OF would wait for all readers and block all
   * writers. The advisory lock serialises workers.
   */
  async #create(partition: string, table: PartitionedTable, { from, to }: PartitionRange): Promise<void> {
    await inTransaction(this.#database, async (client) => {
      await client.query('SELECT pg_advisory_xact_lock($1)', [PARTITIONS_LOCK]);
      const { rows } = await client.query<{ made: boolean }>('SELECT to_regclass($1) IS NOT NULL AS made', [partition]);
      if (rows[0]?.made === true) return;
      const storageOptions = UPDATE_HEAVY_TABLES.has(table) ? ' WITH (fillfactor = 90)' : '';
      await client.query(`CREATE TABLE ${partition} (LIKE ${table} INCLUDING ALL)${storageOptions}`);
      if (table === 'chunks') await client.query(chunkPartitionIndexSql(partition));
      await client.query(
        `ALTER TABLE ${table} ATTACH PARTITION ${partition}
         FOR VALUES FROM ('${from} 00:00:00+00') TO ('${to} 00:00:00+00')`,
      );
    });
  }
}

function dayOf(day: number): PartitionRange {
  const from = isoDate(day);
  return { suffix: from.replaceAll('-', ''), from, to: isoDate(day + 1) };
}

function monthOf(day: number): PartitionRange {
  const date = new Date((day * DAY_US) / 1000);
  const first = (months: number) => isoDate(Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + months) / 86_400_000);
  const from = first(0);
  return { suffix: from.slice(0, 7).replace('-', ''), from, to: first(1) };
}

function isoDate(day: number): string {
  return new Date((day * DAY_US) / 1000).toISOString().slice(0, 10);
}
