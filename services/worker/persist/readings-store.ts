import { DatabaseError, type Pool, type PoolClient } from 'pg';
import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import type { DeadLetterReason } from '../../../contracts/redis/dead-letter.ts';
import { countReadings } from '../../../core/telemetry/chunk/pack-columns.ts';
import { isEmbeddedDatabase } from '../../../platform/postgres/catalog.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import { lockShardsOf } from '../../../platform/postgres/readings/shard-locks.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { deduplicateReadings, type ReadingConflictHandler } from './deduplicate.ts';
import { findOverlappingReadings } from './find-overlaps.ts';
import { ChunkWriter } from './insert-chunks.ts';
import { copyNewReadingRows, insertReadingRowsIfAbsent, insertNewReadingRows } from './insert-rows.ts';
import {
  utcDayStartsOf,
  groupPacksByDevice,
  sortReadingsByPrimaryKey,
  type SortedReadingBatch,
  type PackWithMetricIds,
} from './key-order.ts';
import { MetricIdResolver } from './metric-id-resolver.ts';
import { UnitRecorder } from './unit-recorder.ts';

export interface StoreReadingsResult {
  /** Number of readings that were not already stored. */
  readonly stored: number;
  readonly offered: number;
  /** Why a pack can never be stored, by its index in the batch. */
  readonly unstorable: ReadonlyMap<number, DeadLetterReason>;
  /**
   * The readings that conflict with a different stored value, by the pack's index in the batch. Each is an index into
   * the pack with its chunks expanded.
   */
  readonly conflicts: ReadonlyMap<number, readonly number[]>;
}

/** Batches that use ON CONFLICT after a duplicate key. Limits the dead rows left by failed optimistic inserts. */
const DEDUPLICATING_BATCHES = 64;

/**
 * Stores a batch of packs in one transaction: single readings as rows of `readings`, waveforms as rows of `chunks`, and
 * the rollups of both. A stored reading never changes, so redeliveries and device retries are harmless.
 *
 * No key can detect a sample that is sent again in a different chunk. So each transaction locks its devices' shards and
 * then searches for overlaps. A lease is not enough for that, because a frozen worker can resume after losing it.
 */
export class ReadingsStore {
  readonly #database: Pool;
  readonly #shardCount: number;
  readonly #metrics: MetricIdResolver;
  readonly #units: UnitRecorder;
  readonly #partitions: PartitionCreator;
  readonly #chunks = new ChunkWriter();
  /** Remaining batches that expect duplicate rows, which come in bursts, for example after a crash. */
  #deduplicatingBatches = 0;
  /** Undefined until checked. */
  #isEmbedded: boolean | undefined;

  constructor(database: Pool, shardCount: number) {
    this.#database = database;
    this.#shardCount = shardCount;
    this.#metrics = new MetricIdResolver(database);
    this.#units = new UnitRecorder(database);
    this.#partitions = new PartitionCreator(database);
  }

  async store(packs: readonly AdmittedPack[]): Promise<StoreReadingsResult> {
    try {
      return await this.#store(packs);
    } catch (error) {
      for (const cached of [this.#metrics, this.#units, this.#partitions, this.#chunks]) cached.clearCache();
      this.#isEmbedded = undefined;
      throw error;
    }
  }

  async #store(packs: readonly AdmittedPack[]): Promise<StoreReadingsResult> {
    // First, so that no limit is saved for a new metric whose unit is still unknown.
    await this.#units.record(packs);
    await this.#metrics.register(packs);
    const unstorable = new Map<number, DeadLetterReason>();
    const storable: PackWithMetricIds[] = [];
    let offered = 0;
    for (const [position, pack] of packs.entries()) {
      const metricIds = this.#metrics.idsOf(pack);
      if (typeof metricIds === 'string') unstorable.set(position, metricIds);
      else {
        storable.push({ pack, position, metricIds });
        offered += countReadings(pack);
      }
    }
    if (offered === 0) return { stored: 0, offered, unstorable, conflicts: new Map() };
    await this.#createPartitions(storable);
    this.#isEmbedded ??= await isEmbeddedDatabase(this.#database);
    return { ...(await this.#writeOptimistically(groupPacksByDevice(storable))), offered, unstorable };
  }

  async #createPartitions(packs: readonly PackWithMetricIds[]): Promise<void> {
    const chunkTimesUs: number[] = [];
    for (const { pack } of packs) for (const chunk of pack.chunks ?? []) chunkTimesUs.push(chunk.firstUs, chunk.lastUs);
    await this.#partitions.ensureFor('chunks', chunkTimesUs);
    // What is left of a chunk after deduplication may become rows.
    const timesUs = utcDayStartsOf(packs).concat(chunkTimesUs);
    for (const table of ['readings', 'readings_minute', 'readings_hour'] as const) {
      await this.#partitions.ensureFor(table, timesUs);
    }
  }

  /** Assumes at first that all rows are new, which is cheaper. */
  async #writeOptimistically(byDevice: ReadonlyMap<string, readonly PackWithMetricIds[]>) {
    if (this.#deduplicatingBatches > 0) this.#deduplicatingBatches -= 1;
    else {
      try {
        return await this.#write(byDevice, this.#isEmbedded === true ? insertNewReadingRows : copyNewReadingRows);
      } catch (error) {
        if (!(error instanceof DatabaseError && error.code === '23505')) throw error;
        this.#deduplicatingBatches = DEDUPLICATING_BATCHES;
        this.#chunks.clearCache();
      }
    }
    return await this.#write(byDevice, insertReadingRowsIfAbsent);
  }

  async #write(
    byDevice: ReadonlyMap<string, readonly PackWithMetricIds[]>,
    insertRows: (client: PoolClient, batch: SortedReadingBatch, onConflict: ReadingConflictHandler) => Promise<number>,
  ): Promise<Pick<StoreReadingsResult, 'stored' | 'conflicts'>> {
    const conflicts = new Map<number, number[]>();
    const onConflict: ReadingConflictHandler = (position, reading) => {
      const known = conflicts.get(position);
      if (known === undefined) conflicts.set(position, [reading]);
      else known.push(reading);
    };
    return await inTransaction(this.#database, async (client) => {
      // The embedded database runs one transaction at a time.
      if (this.#isEmbedded !== true) await lockShardsOf(client, byDevice.keys(), this.#shardCount);
      // A separate statement, so that its snapshot includes what the previous lock holder committed.
      const overlaps = await findOverlappingReadings(client, byDevice);
      const packs = [...byDevice].flatMap(([device, own]) => {
        const found = overlaps.get(device);
        return found === undefined ? own : deduplicateReadings(own, found, onConflict);
      });
      const rows = sortReadingsByPrimaryKey(packs);
      const storedRows = rows.refs.length === 0 ? 0 : await insertRows(client, rows, onConflict);
      return { stored: storedRows + (await this.#chunks.insert(client, packs)), conflicts };
    });
  }
}
