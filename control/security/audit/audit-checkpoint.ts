import { z } from 'zod';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { Stores } from '../../stores.ts';

const checkpointSchema = z.object({ seq: z.int(), hash: z.string() });
export type AuditCheckpoint = z.infer<typeof checkpointSchema>;

export async function loadAuditCheckpoint(redis: Redis): Promise<AuditCheckpoint | undefined> {
  const json = await redis.get(redisKeys.auditHead);
  return json === null ? undefined : checkpointSchema.parse(JSON.parse(json));
}

/**
 * Copies the audit chain's head to Redis, out of reach of someone who tampers with the database. It never moves
 * backwards, so a truncated chain stays detectable until it grows past the checkpoint.
 */
export async function saveAuditCheckpoint({ database, redis }: Stores): Promise<void> {
  const { rows } = await database.query<AuditCheckpoint>('SELECT seq::float8 AS seq, hash FROM audit_head');
  const [newest] = rows;
  if (newest === undefined || newest.seq <= ((await loadAuditCheckpoint(redis))?.seq ?? 0)) return;
  await redis.set(redisKeys.auditHead, JSON.stringify(newest));
}
