import type { Pool } from 'pg';
import type { RetentionDays } from '../../../control/system/retention/policies.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { discardArchivedBlocks, listArchivedDays } from '../../../platform/postgres/archive-catalogue.ts';
import {
  byDropOrder,
  dropPartition,
  listPartitions,
  PARTITIONED_TABLES,
  type PartitionedTable,
} from '../../../platform/postgres/partitioned-tables.ts';
import type { WorkerMetrics } from '../metrics.ts';
import type { WorkerObservability } from '../observers.ts';
import type { PartitionCreator } from '../../../platform/postgres/partitions.ts';

/** Partitions are created in advance, so that inserts at midnight do not wait for one. */
const DAYS_AHEAD = 2;

/** Creates upcoming partitions and drops those past their retention. */
export class PartitionRetention {
  readonly #database: Pool;
  readonly #partitions: PartitionCreator;
  readonly #retentionDays: RetentionDays;
  readonly #metrics: WorkerMetrics;
  readonly #log: Logger;

  constructor(
    database: Pool,
    partitions: PartitionCreator,
    retentionDays: RetentionDays,
    observers: WorkerObservability,
  ) {
    this.#database = database;
    this.#partitions = partitions;
    this.#retentionDays = retentionDays;
    this.#metrics = observers.metrics;
    this.#log = observers.log;
  }

  async check(nowMs: number, isPaused = false): Promise<void> {
    const ahead = Array.from({ length: DAYS_AHEAD + 1 }, (_, days) => (nowMs + days * DAY_MS) * 1000);
    for (const table of PARTITIONED_TABLES.toSorted(byDropOrder)) {
      if (table !== 'packed_readings') await this.#partitions.ensureFor(table, ahead);
      const retentionDays = this.#retentionDays[table];
      if (retentionDays !== undefined && !isPaused) await this.#drop(table, nowMs - retentionDays * DAY_MS);
    }
  }

  async #drop(table: PartitionedTable, endedByMs: number): Promise<void> {
    for (const partition of await listPartitions(this.#database, table)) {
      if (partition.endMs > endedByMs) continue;
      // If late rows arrive for the dropped partition, their insert fails once and then recreates it.
      this.#partitions.clearCache();
      await dropPartition(this.#database, partition);
      this.#metrics.partitionsDropped.inc({ table });
      this.#log.info({ partition: partition.name }, 'dropped a partition past its retention');
    }
    if (table !== 'chunks') return;
    for (const { name, endMs } of await listArchivedDays(this.#database, endedByMs)) {
      await discardArchivedBlocks(this.#database, 'day_end = $1', [new Date(endMs)]);
      this.#log.info({ partition: name }, 'discarded an archived day past its retention');
    }
  }
}
