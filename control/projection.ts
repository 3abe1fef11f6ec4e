import { setTimeout as delay } from 'node:timers/promises';
import { redisKeys } from '../contracts/redis/redis-keys.ts';
import type { Redis } from '../platform/redis/open-redis.ts';

const LOOK_EVERY_MS = 50;

/** Whether the services know a change of the registry within this time: false when no worker projects it. */
export async function untilProjected(redis: Redis, registryVersion: string, timeoutMs: number): Promise<boolean> {
  const deadlineMs = Date.now() + timeoutMs;
  while (BigInt((await redis.get(redisKeys.registryVersion)) ?? '0') < BigInt(registryVersion)) {
    if (Date.now() > deadlineMs) return false;
    await delay(LOOK_EVERY_MS);
  }
  return true;
}
