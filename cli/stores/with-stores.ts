import type { Pool } from 'pg';
import type { RegistryWrite } from '../../control/change-registry.ts';
import type { Outcome } from '../../control/outcome.ts';
import { waitForProjection as projected } from '../../control/projection.ts';
import type { DatabaseStore } from '../../control/stores.ts';
import { CommandFailure } from '../../platform/lifecycle/command-failure.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { endPostgres, openPostgres } from '../../platform/postgres/open-postgres.ts';
import { openRedis, waitForRedis, type Redis } from '../../platform/redis/open-redis.ts';
import { takeOutcome } from '../take-outcome.ts';
import { findStores } from './find-stores.ts';

const PROJECTION_TIMEOUT_MS = 15_000;

/** The change is made, and the services do not know it. */
export class WrittenFailure extends CommandFailure {}

/** Where the platform is whose registry is written. */
export interface Stores {
  readonly database: Pool;
  /** Undefined when it is not known where the services' Redis is. */
  readonly redisUrl: string | undefined;
}

/**
 * Changes something, and returns when the services know it, if it is known where their Redis is. What is only shown once is shown by
 * `onWritten`: it is good from then on, whether the services come to know it in time or not.
 */
export async function applyChange<T>(
  write: (stores: DatabaseStore) => Promise<Outcome<RegistryWrite<T>>>,
  onWritten: (result: T) => void = () => undefined,
): Promise<T> {
  return await withStores(async ({ database, redisUrl }) => {
    const { result, registryVersion } = takeOutcome(await write({ database }));
    onWritten(result);
    await untilProjected(redisUrl, registryVersion);
    return result;
  });
}

export async function withStores<T>(use: (stores: Stores) => Promise<T>): Promise<T> {
  const { databaseUrl, redisUrl } = await findStores();
  const log = createLogger('telltale', 'silent');
  const database = openPostgres({ url: databaseUrl, name: 'telltale', maxConnections: 1 }, log);
  try {
    return await use({ database, redisUrl });
  } finally {
    await endPostgres(database);
  }
}

/** Both stores, Redis only where it is known. */
export async function withKnownStores<T>(
  use: (
    stores: { readonly database: Pool; readonly redis: Redis | undefined },
    redisUrl: string | undefined,
  ) => Promise<T>,
): Promise<T> {
  return await withStores(({ database, redisUrl }) => {
    if (redisUrl === undefined) return use({ database, redis: undefined }, undefined);
    return withRedis(redisUrl, (redis) => use({ database, redis }, redisUrl));
  });
}

export async function withRedis<T>(url: string, use: (redis: Redis) => Promise<T>): Promise<T> {
  const redis = openRedis({ url, name: 'telltale', manner: 'patient' }, createLogger('telltale', 'silent'));
  try {
    await waitForRedis(redis, PROJECTION_TIMEOUT_MS);
    return await use(redis);
  } finally {
    redis.disconnect();
  }
}

/** Returns at once when it is not known where Redis is. A failure says that the change is written. */
export async function untilProjected(url: string | undefined, version: string): Promise<void> {
  if (url === undefined) return;
  try {
    if (await withRedis(url, (redis) => projected(redis, version, PROJECTION_TIMEOUT_MS))) return;
  } catch (error) {
    throw unknownToServices(error instanceof Error ? error.message : String(error));
  }
  throw unknownToServices('no worker projects it. Is one running, and does it reach its database?');
}

function unknownToServices(why: string): WrittenFailure {
  return new WrittenFailure(`It is written; do not do it again. But the services do not know it yet: ${why}`);
}
