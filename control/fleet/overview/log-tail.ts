import { TRACE_WINDOW_MS } from '../../../contracts/api/overview.ts';
import { ADMITTED_PACK_FIELD, parsePackLogEntry } from '../../../contracts/redis/admitted-pack.ts';
import { fillReadingColumns } from '../../../contracts/redis/pack-readings.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { streamFieldValue } from '../../../contracts/redis/stream-fields.ts';
import { ReadingColumns } from '../../../core/detection/state/reading-columns.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { TraceBuffer } from './trace-buffer.ts';

/** The log is read at most this often, however many viewers there are. */
const MIN_INTERVAL_MS = 200;
/** Entries per command: small, so that Redis serves alerts in between. */
const BATCH_SIZE = 100;
/** Batches per shard and read. Older entries are skipped, which leaves a gap instead of a backlog. */
const MAX_BATCHES = 5;
const MAX_WATCHED = 1000;
const UNWATCH_AFTER_MS = 30_000;
const DEVICE_PREFIX = /^\{"device":"([^"]+)"/;

export interface TraceKey {
  readonly device: string;
  readonly metric: string;
}

interface WatchedTrace {
  readonly metric: string;
  readonly buffer: TraceBuffer;
  requestedMs: number;
  needsBackfill: boolean;
}

/**
 * Follows the readings log for the stations that are on somebody's screen. It reads only on request and outside any
 * consumer group, so storage and detection never wait for it.
 */
export class LogTail {
  readonly #redis: Redis;
  /** By device, least recently requested first. */
  readonly #watched = new Map<string, WatchedTrace>();
  readonly #cursors = new Map<number, string>();
  readonly #columns = new ReadingColumns();
  #reading: Promise<void> | undefined;
  #readAt = -Infinity;
  #asOfMs = 0;

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  /** Returns a buffer for each key, and the time up to which the log has been read. */
  async follow(keys: readonly TraceKey[]): Promise<{ buffers: TraceBuffer[]; asOfMs: number }> {
    const buffers = keys.map((key) => this.#watch(key));
    if (this.#reading === undefined && performance.now() - this.#readAt >= MIN_INTERVAL_MS) {
      this.#readAt = performance.now();
      this.#reading = this.#read().finally(() => (this.#reading = undefined));
    }
    await this.#reading;
    return { buffers, asOfMs: this.#asOfMs };
  }

  #watch({ device, metric }: TraceKey): TraceBuffer {
    const known = this.#watched.get(device);
    const trace = known?.metric === metric ? known : { metric, buffer: new TraceBuffer(), needsBackfill: true };
    this.#watched.delete(device);
    this.#watched.set(device, { ...trace, requestedMs: performance.now() });
    for (const [oldest, { requestedMs }] of this.#watched) {
      if (this.#watched.size <= MAX_WATCHED && performance.now() - requestedMs < UNWATCH_AFTER_MS) break;
      this.#watched.delete(oldest);
    }
    return trace.buffer;
  }

  async #read(): Promise<void> {
    const startedMs = Date.now();
    const shardCount = Number((await this.#redis.get(redisKeys.shardCount)) ?? 0);
    const shards = new Set<number>();
    for (const [device, trace] of shardCount === 0 ? [] : this.#watched) {
      const shard = shardOf(device, shardCount);
      shards.add(shard);
      if (trace.needsBackfill) this.#cursors.delete(shard);
      trace.needsBackfill = false;
    }
    await Promise.all([...shards].map(async (shard) => await this.#readShard(shard, startedMs)));
    this.#asOfMs = startedMs;
  }

  /** Reads backwards from the newest entry to the cursor, so that the newest samples are never the ones skipped. */
  async #readShard(shard: number, nowMs: number): Promise<void> {
    const cursor = this.#cursors.get(shard);
    const start = cursor === undefined ? String(nowMs - TRACE_WINDOW_MS) : `(${cursor}`;
    let newest: string | undefined;
    let end = '+';
    for (let batch = 0; batch < MAX_BATCHES; batch += 1) {
      const entries = await this.#redis.xrevrange(redisKeys.readings(shard), end, start, 'COUNT', BATCH_SIZE);
      newest ??= entries[0]?.[0];
      for (const [, fields] of entries) this.#add(fields);
      if (entries.length < BATCH_SIZE) break;
      end = `(${entries.at(-1)?.[0]}`;
    }
    if (newest !== undefined) this.#cursors.set(shard, newest);
  }

  #add(fields: readonly string[]): void {
    // Skip the packs of other devices without parsing them.
    const device = DEVICE_PREFIX.exec(streamFieldValue(fields, ADMITTED_PACK_FIELD) ?? '')?.[1];
    if (device !== undefined && !this.#watched.has(device)) return;
    const pack = parsePackLogEntry(fields);
    const trace = pack && this.#watched.get(pack.device);
    if (pack === undefined || trace === undefined) return;
    const { metrics, metricIds, timesUs, values, length } = fillReadingColumns(pack, this.#columns);
    const [wanted, nowMs] = [metrics.indexOf(trace.metric), Date.now()];
    for (let at = 0; at < length; at += 1) {
      if (metricIds[at] === wanted) trace.buffer.add((timesUs[at] ?? 0) / 1000, values[at] ?? 0, nowMs);
    }
  }
}
