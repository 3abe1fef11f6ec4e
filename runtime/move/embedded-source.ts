import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { PGlite } from '@electric-sql/pglite';
import { Redis } from 'ioredis';
import { INITIALISED_MARKER_FILE } from '../database/database-folder.ts';
import { openPgliteFolder } from '../database/embedded-database.ts';
import { lockFolder } from '../../platform/files/lock-folder.ts';
import { loadOrCreateSecret } from '../settings/secrets.ts';
import type { StackSettings } from '../settings/settings.ts';
import { startRedis } from '../servers/start-redis.ts';
import { CommandFailure } from '../process/failure.ts';
import { isPortFree } from '../process/free-port.ts';
import type { OrphanProcessGuard } from '../process/guard.ts';

const STOP_DEADLINE_MS = 10_000;

/** Locks the source installation until disposed. Throws if it is missing or running. */
export async function lockSourceInstallation(settings: StackSettings): Promise<AsyncDisposable> {
  const folder = settings.TELLTALE_DEV_DIR;
  if (!existsSync(join(folder, 'pglite', INITIALISED_MARKER_FILE))) {
    throw new CommandFailure(
      `${folder} has no embedded database: set TELLTALE_DEV_DIR to the data folder of npm start`,
    );
  }
  const running = `the installation in ${folder} is running: stop it first`;
  const lock = await lockFolder(folder).catch((error: unknown) => {
    throw error instanceof CommandFailure ? new CommandFailure(running, { cause: error }) : error;
  });
  // After `kill -9` the lock is stale before the stores have exited.
  for (const name of ['TELLTALE_DEV_POSTGRES_PORT', 'TELLTALE_DEV_REDIS_PORT'] as const) {
    if (await isPortFree('127.0.0.1', settings[name])) continue;
    await lock[Symbol.asyncDispose]();
    throw new CommandFailure(
      `port ${settings[name]} is in use, so an embedded store may still be running: stop it, or change ${name} if the port belongs to another program`,
    );
  }
  return lock;
}

/** Opens the database read-only and in this process: COPY does not work over its socket. */
export async function openSourceDatabase(folder: string): Promise<PGlite> {
  const database = await openPgliteFolder(join(folder, 'pglite'));
  await database.exec('SET default_transaction_read_only = on');
  return database;
}

/** False if `npm start` has always been given a REDIS_URL. */
export function hasEmbeddedRedis(folder: string): boolean {
  return existsSync(join(folder, 'redis'));
}

export async function openSourceRedis(
  settings: StackSettings,
  guard: OrphanProcessGuard,
): Promise<Redis & AsyncDisposable> {
  const { TELLTALE_DEV_DIR: folder, TELLTALE_DEV_REDIS_PORT: port } = settings;
  const password = await loadOrCreateSecret(folder, 'redis-password');
  const server = await startRedis({ port, password, folder: join(folder, 'redis') }, guard);
  const redis = new Redis(server.url, { protocol: 2, retryStrategy: () => null });
  // A lost connection fails the next command.
  redis.on('error', () => undefined);
  return Object.assign(redis, {
    [Symbol.asyncDispose]: async () => {
      redis.disconnect();
      await server.process.stop(STOP_DEADLINE_MS);
    },
  });
}
