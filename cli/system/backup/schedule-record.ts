/** What health knows about the backup schedule. */
import { parseInstallationRecord } from '../../../contracts/redis/installation-record.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { readRedisClockMs } from '../../../control/system/health/read-pipeline-state.ts';
import type { NightlyBackupState } from '../../../core/health/nightly-backups.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

/** A first backup that hangs or is killed records no result, but must still become overdue. */
export async function recordSchedule(redis: Redis, everyMs: number): Promise<void> {
  const schedule = { checkedMs: await readRedisClockMs(redis), everyS: everyMs / 1000 };
  // A full Redis refuses writes, and can still be backed up.
  await redis.hsetnx(redisKeys.installation, 'backup', JSON.stringify(schedule)).catch(() => undefined);
}

/** A later schedule takes precedence. */
export async function recordUnmonitored(redis: Redis): Promise<void> {
  await redis.hset(redisKeys.installation, 'backupOff', 'true');
  await redis.hdel(redisKeys.installation, 'backup', 'nightly');
}

/** @param state undefined if they are off */
export async function recordNightlyBackups(redis: Redis, state?: NightlyBackupState): Promise<void> {
  const json = state === undefined ? null : JSON.stringify(state);
  if (json === (await redis.hget(redisKeys.installation, 'nightly'))) return;
  await (json === null
    ? redis.hdel(redisKeys.installation, 'nightly')
    : redis.hset(redisKeys.installation, 'nightly', json));
}

/** Only scheduled backups count for the health check: a manual one must not hide a broken schedule. */
export async function recordResult(redis: Redis, everyMs: number | undefined, failure?: string): Promise<void> {
  if (everyMs === 0) await recordUnmonitored(redis);
  if (!everyMs) return;
  const checkedMs = await readRedisClockMs(redis);
  const { backup } = parseInstallationRecord(await redis.hgetall(redisKeys.installation));
  const lastMs = failure === undefined ? checkedMs : backup?.lastMs;
  await redis.hset(
    redisKeys.installation,
    'backup',
    JSON.stringify({ checkedMs, everyS: everyMs / 1000, lastMs, failure }),
  );
}
