import {
  toDeadLetterStreamFields,
  type DeadLetter,
  type DeadLetterReason,
} from '../../../contracts/redis/dead-letter.ts';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineLuaScript, type RedisScript } from '../../../platform/redis/script.ts';
import type { PersistMetrics } from './persist-metrics.ts';

export interface ShardDeadLetter extends DeadLetter {
  readonly shard: number;
}

/** Moves log entries that can never be stored to the dead-letter stream, so that they do not block the others. */
export class DeadLetterWriter {
  readonly #script: RedisScript;
  readonly #metrics: Pick<PersistMetrics, 'deadLetters'>;
  readonly #log: Logger;

  constructor(
    redis: Redis,
    { metrics, log }: { readonly metrics: Pick<PersistMetrics, 'deadLetters'>; readonly log: Logger },
  ) {
    this.#script = defineLuaScript(redis, 'ttWriteDeadLetter', 'write-dead-letter.lua', import.meta.url);
    this.#metrics = metrics;
    this.#log = log;
  }

  /**
   * Writes the dead letters and acknowledges their log entries. Rejects if one cannot be written; its entry is then
   * redelivered. Writes are concurrent so that they share one fsync.
   */
  async write(letters: readonly ShardDeadLetter[]): Promise<void> {
    const written = new Map<DeadLetterReason, number>();
    const outcomes = await Promise.allSettled(
      letters.map(async (letter) => {
        if (await this.#writeOne(letter)) written.set(letter.reason, (written.get(letter.reason) ?? 0) + 1);
      }),
    );
    for (const [reason, count] of written) {
      this.#metrics.deadLetters.inc({ reason }, count);
      const last = letters.findLast((letter) => letter.reason === reason);
      const example = { shard: last?.shard, entry: last?.entry, error: last?.error };
      this.#log.error(
        { reason, count, example },
        'entries could not be stored and became dead letters; see telltale dlq list',
      );
    }
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
  }

  /** Returns false if the entry was already acknowledged. */
  async #writeOne({ shard, ...letter }: ShardDeadLetter): Promise<boolean> {
    const keys = [redisKeys.deadLetters(shard), redisKeys.readings(shard)];
    return (
      (await this.#script(keys, [consumerGroups.persist, letter.entry, ...toDeadLetterStreamFields(letter)])) === 1
    );
  }
}
