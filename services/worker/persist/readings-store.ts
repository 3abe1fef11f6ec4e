import { DatabaseError, type Pool } from 'pg';
import {
  encodeBoolArray,
  encodeFloat8Array,
  encodeInt2Array,
  encodeTextArray,
  encodeTimestamptzArray,
} from '../../../platform/postgres/binary-array.ts';
import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import type { DeadLetterReason } from '../../../contracts/redis/dead-letter.ts';
import { isDelayedEnvelope, isLateReading } from '../../../core/telemetry/reading.ts';
import type { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import { sortByKey, packIndexOf, readingIndexOf, type ResolvedPack, type OrderedBatch } from './key-order.ts';
import type { MetricDirectory } from './metric-directory.ts';
import { copyReadings } from './readings-copy.ts';
import { mergeRollupsCte, MAX_SUMMED_MAGNITUDE, type RollupTable } from './rollups.ts';

export interface StoreResult {
  /** Number of readings that were not already stored. */
  readonly stored: number;
  readonly offered: number;
  /** Why a pack can never be stored, by its index in the batch. */
  readonly unstorable: ReadonlyMap<number, DeadLetterReason>;
  /** Indexes of the readings that conflict with a different stored value, by the pack's index in the batch. */
  readonly conflicts: ReadonlyMap<number, readonly number[]>;
}

interface Columns {
  readonly device: string[];
  readonly metricId: number[];
  readonly timeUs: number[];
  readonly value: (number | null)[];
  readonly text: (string | null)[];
  readonly bool: (boolean | null)[];
  readonly sum: (number | null)[];
  readonly receivedUs: number[];
  readonly late: boolean[];
  readonly held: boolean[];
}

/** Batches that use ON CONFLICT after a duplicate key. Limits the dead rows left by failed optimistic inserts. */
const DEDUPLICATING_BATCHES = 64;

/**
 * Stores a batch of packs in one transaction, optimistically assuming that all rows are new. Existing rows never
 * change, so redeliveries and device retries are harmless.
 */
export class ReadingsStore {
  readonly #database: Pool;
  readonly #metrics: MetricDirectory;
  readonly #partitions: PartitionCreator;
  /** Remaining batches that expect duplicates, which come in bursts, for example after a crash. */
  #deduplicatingBatches = 0;
  /** Whether the database supports COPY; undefined until checked. */
  #supportsCopy: boolean | undefined;

  constructor(database: Pool, metrics: MetricDirectory, partitions: PartitionCreator) {
    this.#database = database;
    this.#metrics = metrics;
    this.#partitions = partitions;
  }

  async store(packs: readonly AdmittedPack[]): Promise<StoreResult> {
    try {
      return await this.#store(packs);
    } catch (error) {
      this.#metrics.clearCache();
      this.#partitions.clearCache();
      this.#supportsCopy = undefined;
      throw error;
    }
  }

  async #store(packs: readonly AdmittedPack[]): Promise<StoreResult> {
    await this.#metrics.register(packs);
    const unstorable = new Map<number, DeadLetterReason>();
    const storable: ResolvedPack[] = [];
    for (const [position, pack] of packs.entries()) {
      const metricIds = this.#metrics.idsOf(pack);
      if (typeof metricIds === 'string') unstorable.set(position, metricIds);
      else storable.push({ pack, position, metricIds });
    }
    const batch = sortByKey(storable);
    const offered = batch.refs.length;
    if (offered === 0) return { stored: 0, offered, unstorable, conflicts: new Map() };
    for (const table of ['readings', 'readings_minute', 'readings_hour'] as const) {
      await this.#partitions.ensureFor(table, batch.daysUs);
    }
    const stored = await this.#insert(batch);
    const conflicts = stored === offered ? new Map<number, number[]>() : await this.#findConflicts(batch);
    return { stored, offered, unstorable, conflicts };
  }

  /** Inserts the batch and returns the number of new rows. */
  async #insert(batch: OrderedBatch): Promise<number> {
    if (this.#deduplicatingBatches > 0) this.#deduplicatingBatches -= 1;
    else {
      try {
        this.#supportsCopy ??= await supportsCopy(this.#database);
        if (!this.#supportsCopy) return await this.#run(INSERT_NEW, batch);
        await copyReadings(this.#database, batch);
        return batch.refs.length;
      } catch (error) {
        if (!isUniqueViolation(error)) throw error;
        this.#deduplicatingBatches = DEDUPLICATING_BATCHES;
      }
    }
    return await this.#run(INSERT_SKIPPING_EXISTING, batch);
  }

  async #run(sql: string, batch: OrderedBatch): Promise<number> {
    const columns = columnsOf(batch);
    const { rows } = await this.#database.query<{ stored: number }>(sql, [
      ...valuesOf(columns),
      encodeTimestamptzArray(columns.receivedUs),
      encodeBoolArray(columns.late),
      encodeBoolArray(columns.held),
    ]);
    return rows[0]?.stored ?? 0;
  }

  /**
   * Finds readings whose key is stored with a different value. Rows never change, so this needs no transaction. OFFSET
   * 0 forces an index lookup per key; otherwise the planner scans all partitions.
   */
  async #findConflicts(batch: OrderedBatch): Promise<Map<number, number[]>> {
    const { rows } = await this.#database.query<{ place: number }>(
      `SELECT o.place::int AS place
       FROM unnest($1::text[], $2::smallint[], $3::timestamptz[], $4::float8[], $5::text[], $6::boolean[], $7::float8[])
         WITH ORDINALITY AS o (device_id, metric_id, time, value, value_string, value_bool, value_sum, place)
       CROSS JOIN LATERAL (
         SELECT * FROM readings s WHERE s.device_id = o.device_id AND s.metric_id = o.metric_id
           AND s.time = o.time OFFSET 0) r
       WHERE (r.value, r.value_string, r.value_bool, r.value_sum)
         IS DISTINCT FROM (o.value, o.value_string, o.value_bool, o.value_sum)
       ORDER BY o.place`,
      valuesOf(columnsOf(batch)),
    );
    const conflicts = new Map<number, number[]>();
    for (const { place: row } of rows) {
      const place = batch.refs[row - 1] ?? 0;
      const position = batch.packs[packIndexOf(place)]?.position ?? 0;
      const known = conflicts.get(position);
      if (known === undefined) conflicts.set(position, [readingIndexOf(place)]);
      else known.push(readingIndexOf(place));
    }
    return conflicts;
  }
}

/** The embedded database does not support COPY. */
async function supportsCopy(database: Pool): Promise<boolean> {
  const { rows } = await database.query<{ version: string }>('SELECT version()');
  return rows[0]?.version.includes('emscripten') !== true;
}

function isUniqueViolation(error: unknown): boolean {
  return error instanceof DatabaseError && error.code === '23505';
}

function columnsOf({ packs, refs }: OrderedBatch): Columns {
  const columns = emptyColumns();
  for (const place of refs) {
    const resolved = packs[packIndexOf(place)];
    if (resolved === undefined) continue;
    const { pack, metricIds } = resolved;
    const index = readingIndexOf(place);
    const timeUs = pack.time_us[index] ?? 0;
    const value = pack.value[index];
    const envelope = { createdUs: pack.created_us, receivedUs: pack.received_us };
    columns.device.push(pack.device);
    columns.metricId.push(metricIds[pack.metric[index] ?? 0] ?? 0);
    columns.timeUs.push(timeUs);
    columns.value.push(typeof value === 'number' ? value : null);
    columns.text.push(typeof value === 'string' ? value : null);
    columns.bool.push(typeof value === 'boolean' ? value : null);
    columns.sum.push(pack.sum?.[index] ?? null);
    columns.receivedUs.push(pack.received_us);
    columns.late.push(isLateReading(timeUs, envelope));
    columns.held.push(isDelayedEnvelope(envelope));
  }
  return columns;
}

/** Encodes the key and value columns as statement parameters. */
function valuesOf({ device, metricId, timeUs, value, text, bool, sum }: Columns): Buffer[] {
  return [
    encodeTextArray(device),
    encodeInt2Array(metricId),
    encodeTimestamptzArray(timeUs),
    encodeFloat8Array(value),
    encodeTextArray(text),
    encodeBoolArray(bool),
    encodeFloat8Array(sum),
  ];
}

function rollupsOfInserted(table: RollupTable, stride: string): string {
  return mergeRollupsCte(
    table,
    `SELECT device_id, metric_id, date_bin('${stride}', time, timestamptz 'epoch'), count(*), count(value),
                sum(value) FILTER (WHERE abs(value) < ${MAX_SUMMED_MAGNITUDE}), min(value), max(value)
         FROM inserted GROUP BY 1, 2, 3`,
  );
}

/** Builds the INSERT statement. Rollups are computed from the inserted rows, so that each reading counts once. */
function insertStatement(onConflict: string): string {
  return `WITH inserted AS (
         INSERT INTO readings
           (device_id, metric_id, time, value, value_string, value_bool, value_sum, received_at, late, held)
         SELECT * FROM unnest($1::text[], $2::smallint[], $3::timestamptz[], $4::float8[], $5::text[], $6::boolean[],
                              $7::float8[], $8::timestamptz[], $9::boolean[], $10::boolean[])
         ${onConflict}
         RETURNING device_id, metric_id, time, value),
       ${rollupsOfInserted('readings_minute', '1 minute')},
       ${rollupsOfInserted('readings_hour', '1 hour')}
       SELECT count(*)::int AS stored FROM inserted`;
}

/** Fails if any row exists, but takes a third less time than ON CONFLICT. */
const INSERT_NEW = insertStatement('');
/** Skips rows that already exist. */
const INSERT_SKIPPING_EXISTING = insertStatement('ON CONFLICT DO NOTHING');

function emptyColumns(): Columns {
  return {
    device: [],
    metricId: [],
    timeUs: [],
    value: [],
    text: [],
    bool: [],
    sum: [],
    receivedUs: [],
    late: [],
    held: [],
  };
}
