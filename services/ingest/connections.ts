import type { Registry } from 'prom-client';
import type { ServiceContext } from '../../platform/lifecycle/run-service.ts';
import {
  assertSafeRedisConfig,
  assertWaitAofSupported,
  initOrVerifyShardCount,
} from '../../platform/redis/check-redis.ts';
import {
  openRedis,
  openSubscriber,
  waitForRedis,
  type Redis,
  type RedisConnection,
} from '../../platform/redis/open-redis.ts';
import { RedisMetrics } from '../../platform/redis/redis-metrics.ts';
import type { IngestConfig } from './config.ts';

const START_TIMEOUT_MS = 20_000;

export interface RedisConnections {
  readonly redis: Redis;
  readonly subscriber: RedisConnection;
  /** Connection for admissions. Dedicated when they wait for replicas, because WAIT stalls later commands. */
  readonly admitting: Redis;
}

/** Connects to Redis. Throws if its configuration could lose acknowledged readings. */
export async function openRedisConnections(
  { config, log, resources }: ServiceContext<IngestConfig>,
  registry: Registry,
): Promise<RedisConnections> {
  const metrics = new RedisMetrics(registry);
  const open = (name: string): Redis => {
    const connection = openRedis({ url: config.redisUrl, name, mode: 'fail-fast' }, log);
    resources.defer(`Redis ${name}`, () => connection.disconnect());
    return metrics.watch(name, connection);
  };
  const redis = open('ingest');
  const name = 'ingest-subscriber';
  const subscriber = metrics.watch(name, openSubscriber({ url: config.redisUrl, name }, log));
  resources.defer('Redis subscriber', () => subscriber.disconnect());
  await waitForRedis(redis, START_TIMEOUT_MS);
  await assertSafeRedisConfig(redis, 'ingest');
  await initOrVerifyShardCount(redis, config.shardCount);
  await waitForRedis(subscriber, START_TIMEOUT_MS);
  const { safety } = config.admission;
  if (safety?.onDisk === true) await assertWaitAofSupported(redis);
  const admitting = safety === undefined ? redis : open('ingest-admit');
  await waitForRedis(admitting, START_TIMEOUT_MS);
  return { redis, subscriber, admitting };
}
