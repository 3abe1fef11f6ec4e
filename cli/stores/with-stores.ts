import type { Pool } from 'pg';
import type { RegistryWriteResult } from '../../control/change-registry.ts';
import type { Outcome } from '../../control/outcome.ts';
import { waitForProjection as projected } from '../../control/projection.ts';
import type { DatabaseStore, Stores } from '../../control/stores.ts';
import { setArchiveUrl } from '../../platform/archive/read-block.ts';
import { CommandFailure } from '../../platform/lifecycle/command-failure.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { closePostgresPool, NO_TIMEOUT, openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import { openRedis, waitForRedis, type Redis } from '../../platform/redis/open-redis.ts';
import { printNotice } from '../output/print.ts';
import { unwrapOutcome } from '../unwrap-outcome.ts';
import { readArchiveUrl, requireRedisUrl, requireStoreUrls } from './find-stores.ts';

const PROJECTION_TIMEOUT_MS = 15_000;
const NOTICE_INTERVAL_MS = 30_000;

/** The change is committed to the database but has not been projected to Redis, so the services do not see it yet. */
export class ProjectionFailure extends CommandFailure {}

export interface CommandStores {
  readonly database: Pool;
  /** Undefined if Redis is not configured. */
  readonly redisUrl: string | undefined;
}

/**
 * Commits a registry change and waits for its projection to Redis, if Redis is configured. `onWritten` runs right after
 * the commit, so that one-time secrets are printed even if the projection times out.
 */
export async function applyRegistryChange<T>(
  write: (stores: DatabaseStore) => Promise<Outcome<RegistryWriteResult<T>>>,
  onWritten: (result: T) => void = () => undefined,
): Promise<T> {
  return await withCommandStores(async ({ database, redisUrl }) => {
    const { result, registryVersion } = unwrapOutcome(await write({ database }));
    onWritten(result);
    await waitForProjection(redisUrl, registryVersion);
    return result;
  });
}

export async function withCommandStores<T>(use: (stores: CommandStores) => Promise<T>): Promise<T> {
  const { databaseUrl, redisUrl, running } = await requireStoreUrls();
  setArchiveUrl(readArchiveUrl());
  const log = createLogger('telltale', 'silent');
  // The embedded database serves one client at a time, so silence means a queue. If it ends, the connection closes.
  const isEmbedded = running?.database_folder !== undefined;
  const timeouts = isEmbedded ? { connectTimeoutMs: NO_TIMEOUT, statementTimeoutMs: NO_TIMEOUT } : {};
  const database = openPostgresPool({ url: databaseUrl, name: 'telltale', maxConnections: 1, ...timeouts }, log);
  const notice = setInterval(() => {
    if (isEmbedded && database.idleCount < database.totalCount) printNotice('Still waiting for the embedded database.');
  }, NOTICE_INTERVAL_MS);
  try {
    return await use({ database, redisUrl });
  } finally {
    clearInterval(notice);
    await closePostgresPool(database);
  }
}

export async function withDatabaseAndRequiredRedis<T>(use: (stores: Stores) => Promise<T>): Promise<T> {
  return await withCommandStores(async ({ database }) =>
    withRedis(await requireRedisUrl(), (redis) => use({ database, redis })),
  );
}

export async function withDatabaseAndOptionalRedis<T>(
  use: (
    stores: { readonly database: Pool; readonly redis: Redis | undefined },
    redisUrl: string | undefined,
  ) => Promise<T>,
): Promise<T> {
  return await withCommandStores(({ database, redisUrl }) => {
    if (redisUrl === undefined) return use({ database, redis: undefined }, undefined);
    return withRedis(redisUrl, (redis) => use({ database, redis }, redisUrl));
  });
}

export async function withRedis<T>(url: string, use: (redis: Redis) => Promise<T>): Promise<T> {
  const redis = openRedis({ url, name: 'telltale', mode: 'offline-queue' }, createLogger('telltale', 'silent'));
  try {
    await waitForRedis(redis, PROJECTION_TIMEOUT_MS);
    return await use(redis);
  } finally {
    redis.disconnect();
  }
}

/**
 * Waits until Redis has this registry version, or throws a ProjectionFailure. Returns at once if Redis is not
 * configured.
 */
export async function waitForProjection(url: string | undefined, version: string): Promise<void> {
  if (url === undefined) return;
  try {
    if (await withRedis(url, (redis) => projected(redis, version, PROJECTION_TIMEOUT_MS))) return;
  } catch (error) {
    throw projectionFailure(error instanceof Error ? error.message : String(error));
  }
  throw projectionFailure(
    'no worker has projected it to Redis. Check that a worker is running and can reach the database.',
  );
}

function projectionFailure(reason: string): ProjectionFailure {
  return new ProjectionFailure(
    `The change is saved, so do not repeat it, but the services have not received it yet: ${reason}`,
  );
}
