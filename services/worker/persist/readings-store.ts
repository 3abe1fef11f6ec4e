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
import { inKeyOrder, packAt, readingAt, type NumberedPack, type OrderedBatch } from './key-order.ts';
import type { MetricDirectory } from './metric-directory.ts';
import { copyReadings } from './readings-copy.ts';
import { addToStored, SUMMED_BELOW, type SumsTable } from './sums.ts';

export interface StoreResult {
  /** Rows that were not there before. */
  readonly stored: number;
  readonly offered: number;
  /** Why a pack, by its position, can never be stored. */
  readonly unstorable: ReadonlyMap<number, DeadLetterReason>;
  /** Readings of a pack, by its position, for whose key another value is stored: their indexes. */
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

/** A batch that fails leaves its rows for the vacuum: one in so many at most. */
const CAREFUL_BATCHES = 64;

/**
 * Stores packs in one transaction, at first as if none of the rows were there: see key-order.ts for their order. A row that is there
 * already stays as it is, so that a redelivery and a device's re-send change nothing.
 */
export class ReadingsStore {
  readonly #database: Pool;
  readonly #metrics: MetricDirectory;
  readonly #partitions: PartitionCreator;
  /** So many batches to come may have rows that are there: where one is, as after a crash, there are more. */
  #carefulBatches = 0;
  /** Whether the database takes COPY; undefined until it is asked. */
  #takesCopy: boolean | undefined;

  constructor(database: Pool, metrics: MetricDirectory, partitions: PartitionCreator) {
    this.#database = database;
    this.#metrics = metrics;
    this.#partitions = partitions;
  }

  async store(packs: readonly AdmittedPack[]): Promise<StoreResult> {
    try {
      return await this.#store(packs);
    } catch (error) {
      this.#metrics.forget();
      this.#partitions.clearCache();
      this.#takesCopy = undefined;
      throw error;
    }
  }

  async #store(packs: readonly AdmittedPack[]): Promise<StoreResult> {
    await this.#metrics.learn(packs);
    const unstorable = new Map<number, DeadLetterReason>();
    const storable: NumberedPack[] = [];
    for (const [position, pack] of packs.entries()) {
      const metricIds = this.#metrics.numberOf(pack);
      if (typeof metricIds === 'string') unstorable.set(position, metricIds);
      else storable.push({ pack, position, metricIds });
    }
    const batch = inKeyOrder(storable);
    const offered = batch.places.length;
    if (offered === 0) return { stored: 0, offered, unstorable, conflicts: new Map() };
    for (const table of ['readings', 'readings_minute', 'readings_hour'] as const) {
      await this.#partitions.ensureFor(table, batch.daysUs);
    }
    const stored = await this.#insert(batch);
    const conflicts = stored === offered ? new Map<number, number[]>() : await this.#findConflicts(batch);
    return { stored, offered, unstorable, conflicts };
  }

  /** Answers how many rows were not there before. */
  async #insert(batch: OrderedBatch): Promise<number> {
    if (this.#carefulBatches > 0) this.#carefulBatches -= 1;
    else {
      try {
        this.#takesCopy ??= await takesCopy(this.#database);
        if (!this.#takesCopy) return await this.#run(INSERT_NEW, batch);
        await copyReadings(this.#database, batch);
        return batch.places.length;
      } catch (error) {
        if (!isUniqueViolation(error)) throw error;
        this.#carefulBatches = CAREFUL_BATCHES;
      }
    }
    return await this.#run(INSERT_UNKNOWN, batch);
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
   * Rows never change, so that it does not matter when this looks, or how often. OFFSET 0 has the planner look each key up in
   * its partition: left to itself it reads all of them, for it does not count on skipping the others.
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
      const place = batch.places[row - 1] ?? 0;
      const position = batch.packs[packAt(place)]?.position ?? 0;
      const known = conflicts.get(position);
      if (known === undefined) conflicts.set(position, [readingAt(place)]);
      else known.push(readingAt(place));
    }
    return conflicts;
  }
}

/** The embedded database does not. */
async function takesCopy(database: Pool): Promise<boolean> {
  const { rows } = await database.query<{ version: string }>('SELECT version()');
  return rows[0]?.version.includes('emscripten') !== true;
}

function isUniqueViolation(error: unknown): boolean {
  return error instanceof DatabaseError && error.code === '23505';
}

function columnsOf({ packs, places }: OrderedBatch): Columns {
  const columns = emptyColumns();
  for (const place of places) {
    const numbered = packs[packAt(place)];
    if (numbered === undefined) continue;
    const { pack, metricIds } = numbered;
    const index = readingAt(place);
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

/** The parameters that say what was measured. */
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

function sumsOfInserted(table: SumsTable, stride: string): string {
  return addToStored(
    table,
    `SELECT device_id, metric_id, date_bin('${stride}', time, timestamptz 'epoch'), count(*), count(value),
                sum(value) FILTER (WHERE abs(value) < ${SUMMED_BELOW}), min(value), max(value)
         FROM inserted GROUP BY 1, 2, 3`,
  );
}

/** The sums are of the rows that were inserted, so that they count each row once. */
function insertStatement(onConflict: string): string {
  return `WITH inserted AS (
         INSERT INTO readings
           (device_id, metric_id, time, value, value_string, value_bool, value_sum, received_at, late, held)
         SELECT * FROM unnest($1::text[], $2::smallint[], $3::timestamptz[], $4::float8[], $5::text[], $6::boolean[],
                              $7::float8[], $8::timestamptz[], $9::boolean[], $10::boolean[])
         ${onConflict}
         RETURNING device_id, metric_id, time, value),
       ${sumsOfInserted('readings_minute', '1 minute')},
       ${sumsOfInserted('readings_hour', '1 hour')}
       SELECT count(*)::int AS stored FROM inserted`;
}

/** Fails when any of the rows is there. Takes two thirds of the time: nothing is looked up before it is inserted. */
const INSERT_NEW = insertStatement('');
/** Leaves out what is there. */
const INSERT_UNKNOWN = insertStatement('ON CONFLICT DO NOTHING');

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
