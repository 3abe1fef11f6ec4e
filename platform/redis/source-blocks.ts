import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import {
  SOURCE_BLOCK_CHANGE_FIELD,
  encodeSourceBlockChange,
  encodeSourceBlockRecord,
  formatBlockedSource,
  parseSourceBlockChange,
  parseBlockedSource,
  parseSourceBlockRecord,
  type SourceBlockChange,
  type BlockedSource,
} from '../../contracts/redis/source-block.ts';
import { nextBlockPeriod, type BlockBackoffPolicy, type BlockPeriod } from '../../core/limits/block-period.ts';
import { execOrThrow } from './exec-or-throw.ts';
import type { Redis } from './open-redis.ts';
import { defineLuaScript, type RedisScript } from './script.ts';
import { parseStreamReply } from './stream-reply.ts';

/** Bounds Redis memory under a distributed attack (about 150 bytes per block). The earliest to expire is evicted. */
const MAX_BLOCKS = 100_000;
/** Length of the change stream. A process that falls further behind misses changes. */
const MAX_CHANGES = 20_000;
const READ_COUNT = 1000;
const SCAN_COUNT = 1000;
const MAX_KEYS_PER_CALL = 256;
/** Compare-and-set retries; one of the competing processes wins each round. */
const MAX_ATTEMPTS = 5;

export type BlockSourceResult = BlockPeriod | 'admitted';

export class SourceBlockStore {
  readonly #redis: Redis;
  readonly #block: RedisScript;
  readonly #mark: RedisScript;
  /** Stream id of the last change read. */
  #cursor = '0-0';

  constructor(redis: Redis) {
    this.#redis = redis;
    this.#block = defineLuaScript(redis, 'ttBlockSource', 'block-source.lua', import.meta.url);
    this.#mark = defineLuaScript(redis, 'ttMarkAdmitted', 'mark-admitted.lua', import.meta.url);
  }

  /** Loads all active blocks and retained block history. `readChanges` continues from this point. */
  async load(): Promise<readonly SourceBlockChange[]> {
    const newest = await this.#redis.xrevrange(redisKeys.blockChanges, '+', '-', 'COUNT', 1);
    this.#cursor = newest[0]?.[0] ?? '0-0';
    const blocks: SourceBlockChange[] = [];
    let cursor = '0';
    do {
      const [next, flat] = await this.#redis.hscan(redisKeys.blocks, cursor, 'COUNT', SCAN_COUNT);
      for (let i = 0; i + 1 < flat.length; i += 2) {
        const source = parseBlockedSource(flat[i] ?? '');
        const record = parseSourceBlockRecord(flat[i + 1] ?? '');
        if (source !== undefined && record !== undefined) blocks.push({ ...source, ...record });
      }
      cursor = next;
    } while (cursor !== '0');
    return blocks;
  }

  /** Returns the changes since the last call. */
  async readChanges(): Promise<readonly SourceBlockChange[]> {
    const reply: unknown = await this.#redis.xread(
      'COUNT',
      READ_COUNT,
      'STREAMS',
      redisKeys.blockChanges,
      this.#cursor,
    );
    const entries = parseStreamReply(reply, SOURCE_BLOCK_CHANGE_FIELD).get(redisKeys.blockChanges) ?? [];
    this.#cursor = entries.at(-1)?.id ?? this.#cursor;
    return entries.flatMap(({ value }) => parseSourceBlockChange(value ?? '') ?? []);
  }

  /** Blocks a source for a duration based on its earlier offences, unless it was recently admitted. */
  async block(source: BlockedSource, policy: BlockBackoffPolicy, nowMs: number): Promise<BlockSourceResult> {
    const field = formatBlockedSource(source);
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
      const before = (await this.#redis.hget(redisKeys.blocks, field)) ?? '';
      const record = parseSourceBlockRecord(before);
      const previous = record === undefined ? undefined : { offence: record.offence, untilMs: record.until_ms };
      const term = nextBlockPeriod(previous, policy, nowMs);
      if (term === previous) return term;
      const next = { offence: term.offence, until_ms: Math.ceil(term.untilMs) };
      const reply = await this.#block(
        [redisKeys.blocks, redisKeys.blocksEnd, redisKeys.blockChanges, redisKeys.admittedFrom(field)],
        [
          field,
          before,
          encodeSourceBlockRecord(next),
          next.until_ms + policy.quietMs,
          nowMs,
          encodeSourceBlockChange({ ...source, ...next }),
          MAX_BLOCKS,
          MAX_CHANGES,
        ],
      );
      if (reply === 'blocked') return term;
      if (reply === 'admitted') return 'admitted';
    }
    throw new Error(`the block of ${field} kept changing under ${MAX_ATTEMPTS} attempts`);
  }

  /** Lifts blocks and deletes their history. */
  async end(sources: readonly BlockedSource[]): Promise<void> {
    for (const source of sources) {
      const field = formatBlockedSource(source);
      const change = encodeSourceBlockChange({ ...source, offence: 1, until_ms: 0 });
      const transaction = this.#redis
        .multi()
        .hdel(redisKeys.blocks, field)
        .zrem(redisKeys.blocksEnd, field)
        .xadd(redisKeys.blockChanges, 'MAXLEN', '~', MAX_CHANGES, '*', SOURCE_BLOCK_CHANGE_FIELD, change);
      await execOrThrow(transaction);
    }
  }

  /** Exempts sources from blocking by any process for `ttlMs`. */
  async markAdmitted(sources: readonly string[], ttlMs: number): Promise<void> {
    for (let start = 0; start < sources.length; start += MAX_KEYS_PER_CALL) {
      const part = sources.slice(start, start + MAX_KEYS_PER_CALL);
      await this.#mark(part.map(redisKeys.admittedFrom), [ttlMs]);
    }
  }
}
