/** The latest time by which retention has run. It deletes nothing by a time that is days later, until an admin confirms it. */
import { parseInstallationRecord } from '../../contracts/redis/installation-record.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { hasClockJumped } from '../../core/time/clock-jump.ts';
import type { Redis } from './open-redis.ts';

export async function readTrustedTimeMs(redis: Redis): Promise<number | undefined> {
  return parseInstallationRecord(await redis.hgetall(redisKeys.installation)).trustedMs;
}

export async function trustTime(redis: Redis, nowMs: number): Promise<void> {
  await redis.hset(redisKeys.installation, 'trustedMs', nowMs);
}

/** Moves the trusted time forward to `nowMs`, unless the clock has jumped. Returns whether retention may use `nowMs`. */
export async function advanceTrustedTime(redis: Redis, nowMs: number): Promise<boolean> {
  const trustedMs = await readTrustedTimeMs(redis);
  if (hasClockJumped(trustedMs, nowMs)) return false;
  // Never back, or the correction of a clock that was behind would count as a jump.
  if (nowMs > (trustedMs ?? 0)) await trustTime(redis, nowMs);
  return true;
}
