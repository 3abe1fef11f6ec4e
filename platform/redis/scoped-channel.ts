import { Cluster } from 'ioredis';
import type { Redis } from './open-redis.ts';

/**
 * Appends a non-zero database number to a channel name. Pub/Sub ignores databases, so two installations on one server
 * would otherwise receive each other's messages.
 */
export function databaseScopedChannel(redis: Redis, channel: string): string {
  const database = redis instanceof Cluster ? 0 : (redis.options.db ?? 0);
  return database === 0 ? channel : `${channel}:${database}`;
}
