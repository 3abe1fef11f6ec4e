import { ADMITTED_PACK_FIELD } from '../../../contracts/redis/admitted-pack.ts';
import { TIME_OFFSET_FIELD } from '../../../contracts/redis/time-offset.ts';
import { parseDeadLetter } from '../../../contracts/redis/dead-letter.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineLuaScript, type RedisScript } from '../../../platform/redis/script.ts';

/** Identifies a dead letter. Printed as `<shard>/<stream entry id>`. */
export interface DeadLetterId {
  readonly shard: number;
  readonly id: string;
}

export interface StoredDeadLetter extends DeadLetterId, ReturnType<typeof parseDeadLetter> {
  /** When the dead letter was written, in Unix milliseconds. */
  readonly createdAtMs: number;
}

const ID_PATTERN = /^(0|[1-9][0-9]{0,2})\/([0-9]{1,16}-[0-9]{1,16})$/;
const PAGE_SIZE = 500;

export function formatDeadLetterId({ shard, id }: DeadLetterId): string {
  return `${shard}/${id}`;
}

export function parseDeadLetterId(text: string): DeadLetterId {
  const [, shard, id] = ID_PATTERN.exec(text) ?? [];
  if (shard === undefined || id === undefined) {
    throw new UsageFailure(
      `${text} is not the name of a dead letter, such as 3/1790000000000-0: see "telltale dlq list"`,
    );
  }
  return { shard: Number(shard), id };
}

export class DeadLetterQueue {
  readonly #redis: Redis;
  readonly #replay: RedisScript;

  constructor(redis: Redis) {
    this.#redis = redis;
    this.#replay = defineLuaScript(redis, 'ttReplayDeadLetter', 'replay-dead-letter.lua', import.meta.url);
  }

  /** Iterates over all dead letters, shard by shard, oldest first. */
  async *all(): AsyncGenerator<StoredDeadLetter> {
    const shardCount = Number((await this.#redis.get(redisKeys.shardCount)) ?? '0');
    for (let shard = 0; shard < shardCount; shard += 1) {
      let after = '-';
      for (;;) {
        const entries = await this.#redis.xrange(redisKeys.deadLetters(shard), after, '+', 'COUNT', PAGE_SIZE);
        for (const [id, flat] of entries) yield toStoredDeadLetter({ shard, id }, flat);
        const last = entries.at(-1)?.[0];
        if (last === undefined || entries.length < PAGE_SIZE) break;
        after = `(${last}`;
      }
    }
  }

  async find(name: DeadLetterId): Promise<StoredDeadLetter | undefined> {
    const [entry] = await this.#redis.xrange(redisKeys.deadLetters(name.shard), name.id, name.id);
    return entry === undefined ? undefined : toStoredDeadLetter(name, entry[1]);
  }

  /** Appends the dead letter's message to the log unchanged. Returns false if the dead letter does not exist. */
  async replay({ shard, id }: DeadLetterId): Promise<boolean> {
    const keys = [redisKeys.deadLetters(shard), redisKeys.readings(shard)];
    return (await this.#replay(keys, [id, ADMITTED_PACK_FIELD, TIME_OFFSET_FIELD])) === 1;
  }

  /** Permanently deletes a dead letter. Returns false if it does not exist. */
  async discard({ shard, id }: DeadLetterId): Promise<boolean> {
    return (await this.#redis.xdel(redisKeys.deadLetters(shard), id)) === 1;
  }
}

function toStoredDeadLetter(name: DeadLetterId, flat: readonly string[]): StoredDeadLetter {
  return { ...name, ...parseDeadLetter(flat), createdAtMs: Number(name.id.split('-')[0]) };
}
