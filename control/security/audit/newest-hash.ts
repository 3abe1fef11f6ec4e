import { z } from 'zod';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { Stores } from '../../stores.ts';

const newestSchema = z.object({ seq: z.int(), hash: z.string() });
export type NewestHash = z.infer<typeof newestSchema>;

/** Undefined when there is none. */
export async function loadNewestHash(redis: Redis): Promise<NewestHash | undefined> {
  const json = await redis.get(redisKeys.auditHead);
  return json === null ? undefined : newestSchema.parse(JSON.parse(json));
}

/**
 * Keeps the newest hash of the audit where whoever alters the database does not reach it. It never goes back: an end that was cut off
 * shows until the chain has grown beyond it.
 */
export async function keepNewestHash({ database, redis }: Stores): Promise<void> {
  const { rows } = await database.query<NewestHash>('SELECT seq::float8 AS seq, hash FROM audit_head');
  const [newest] = rows;
  if (newest === undefined || newest.seq <= ((await loadNewestHash(redis))?.seq ?? 0)) return;
  await redis.set(redisKeys.auditHead, JSON.stringify(newest));
}
