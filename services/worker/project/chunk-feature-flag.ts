import type { Pool } from 'pg';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { loadChunksEnabled } from '../../../control/system/chunks/chunk-setting.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { writeTransient } from '../../../platform/redis/script.ts';

export const CHUNK_FLAG_REFRESH_INTERVAL_MS = 250;
const KEY_TTL_MS = 5000;

/** Keeps the Redis key alive that lets ingest write chunks. It expires when no worker is left. */
export class ChunkFeatureFlagPublisher {
  readonly #redis: Redis;
  readonly #database: Pool;
  /** The last value read, which stays in effect while PostgreSQL is down. Undefined until the first read. */
  #enabled: boolean | undefined;

  constructor(redis: Redis, database: Pool) {
    this.#redis = redis;
    this.#database = database;
  }

  /** Runs apart from `publish`, which must not wait for an unresponsive database. */
  async readSetting(): Promise<void> {
    this.#enabled = await loadChunksEnabled({ database: this.#database });
  }

  async publish(): Promise<void> {
    if (this.#enabled === undefined) return;
    const key = redisKeys.chunksEnabled;
    if (!this.#enabled) await this.#redis.del(key);
    // Unlike SET, PEXPIRE works while Redis is out of memory, which is when small log entries matter most.
    else if ((await writeTransient(this.#redis, 'pexpire', key, KEY_TTL_MS)) === 0)
      await this.#redis.set(key, '1', 'PX', KEY_TTL_MS);
  }
}
