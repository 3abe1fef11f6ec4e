import type { Pool } from 'pg';
import type { Redis } from '../../platform/redis/open-redis.ts';

interface SceneStores {
  readonly redis: Redis;
  readonly database: Pool;
}

/** Saves all Redis keys in the scene's database, so that copying the database copies the whole scene. */
export async function saveSceneKeys({ redis, database }: SceneStores): Promise<void> {
  await database.query('CREATE SCHEMA scene; CREATE TABLE scene.redis_keys (key text, dump bytea, ttl_ms float8)');
  for (const key of await redis.keys('*')) {
    const [dump, ttlMs] = await Promise.all([redis.dumpBuffer(key), redis.pttl(key)]);
    // PTTL returns -1 for a key without expiry, and -2 for one that has just expired.
    if (ttlMs !== -2) await database.query('INSERT INTO scene.redis_keys VALUES ($1, $2, $3)', [key, dump, ttlMs]);
  }
}

/** Fills an empty Redis from a copy of the scene's database. Each key gets the time to live that it had when saved. */
export async function restoreSceneKeys({ redis, database }: SceneStores): Promise<void> {
  const { rows } = await database.query<{ key: string; dump: Buffer; ttl_ms: number }>('TABLE scene.redis_keys');
  await Promise.all(rows.map(({ key, dump, ttl_ms: ttlMs }) => redis.restore(key, Math.max(0, ttlMs), dump)));
}
