import { z } from 'zod';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import type { Redis } from './open-redis.ts';
import { writeTransient } from './script.ts';

export const RETENTION_REPORT_INTERVAL_MS = 20_000;
const TTL_MS = 3 * RETENTION_REPORT_INTERVAL_MS;

const reportSchema = z.record(z.string(), z.number());
/** Days by table. A table without an entry is kept forever. */
type Report = Readonly<Record<string, number | undefined>>;

/** Publishes a worker's retention periods for the command line, which does not have its environment. */
export async function publishRetentionSettings(redis: Redis, days: Report): Promise<void> {
  await writeTransient(redis, 'set', redisKeys.retention, JSON.stringify(days), 'PX', TTL_MS);
}

/** The latest report, or undefined if no worker has reported within the TTL. */
export async function readPublishedRetentionSettings(redis: Redis): Promise<Report | undefined> {
  const json = await redis.get(redisKeys.retention);
  return json === null ? undefined : reportSchema.parse(JSON.parse(json));
}
