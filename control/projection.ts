import { setTimeout as delay } from 'node:timers/promises';
import { redisKeys } from '../contracts/redis/redis-keys.ts';
import type { Redis } from '../platform/redis/open-redis.ts';
import { stretchable } from '../platform/lifecycle/deadlines.ts';

const POLL_INTERVAL_MS = 50;

/**
 * Waits until the Redis projection has reached a registry version. Returns false on timeout, such as when no worker
 * runs.
 */
export async function waitForProjection(redis: Redis, registryVersion: string, timeoutMs: number): Promise<boolean> {
  const deadlineMs = Date.now() + stretchable(timeoutMs, 'projection');
  while (BigInt((await redis.get(redisKeys.registryVersion)) ?? '0') < BigInt(registryVersion)) {
    if (Date.now() > deadlineMs) return false;
    await delay(POLL_INTERVAL_MS);
  }
  return true;
}
