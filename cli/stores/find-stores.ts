import { resolve } from 'node:path';
import { z } from 'zod';
import { archiveSettings, hostListSetting, redisUrlSetting } from '../../platform/config/fragments.ts';
import { ConfigError, loadConfig } from '../../platform/config/load-config.ts';
import { loadLocalRuntimeInfo, type LocalRuntimeInfo } from '../../platform/config/run-file.ts';
import { findFolderHolder } from '../../platform/files/lock-folder.ts';
import { CommandFailure } from '../../platform/lifecycle/command-failure.ts';
import { isProcessAlive } from '../../platform/lifecycle/is-alive.ts';
import { commandEnvironment } from '../terminal.ts';

const settings = {
  DATABASE_URL: hostListSetting(z.url(), 'must be a postgres:// URL').optional(),
  REDIS_URL: redisUrlSetting.optional(),
  MQTT_URL: z.url().optional(),
  ...archiveSettings,
  TELLTALE_DEV_DIR: z.string().min(1).default('.telltale'),
};

/** Connection URLs of a platform's database, Redis and MQTT broker; undefined if not configured. */
export interface StoreUrls {
  readonly databaseUrl: string | undefined;
  readonly redisUrl: string | undefined;
  readonly mqttUrl: string | undefined;
  /** Run file of the platform running in this folder, if the URLs belong to it. */
  readonly running: LocalRuntimeInfo | undefined;
}

/**
 * Resolves the store URLs from the environment. Missing ones come from the local platform, unless the configured ones
 * point elsewhere.
 */
export async function resolveStoreUrls(): Promise<StoreUrls> {
  const { DATABASE_URL: databaseUrl, REDIS_URL: redis, MQTT_URL: mqttUrl } = readSettings();
  const running = await findLocalRuntimeInfo();
  if (databaseUrl !== undefined || redis !== undefined) {
    const isSame =
      running !== undefined &&
      (databaseUrl ?? running.database_url) === running.database_url &&
      (redis ?? running.redis_url) === running.redis_url &&
      isProcessAlive(running.pid);
    if (!isSame) return { databaseUrl, redisUrl: redis, mqttUrl, running: undefined };
  }
  return {
    databaseUrl: running?.database_url,
    redisUrl: running?.redis_url,
    mqttUrl: mqttUrl ?? running?.mqtt_url,
    running,
  };
}

/** Reads DATABASE_URL without falling back to the local platform. */
export function readDatabaseUrl(): string | undefined {
  return readSettings().DATABASE_URL;
}

export function readArchiveUrl(): string | undefined {
  return readSettings().TELLTALE_ARCHIVE_URL;
}

export async function findLocalRuntimeInfo(): Promise<LocalRuntimeInfo | undefined> {
  return await loadLocalRuntimeInfo(resolve(readSettings().TELLTALE_DEV_DIR));
}

/** Other TELLTALE_ settings are ignored here; the services validate them. */
function readSettings(): z.infer<z.ZodObject<typeof settings>> {
  try {
    return loadConfig({ shape: settings, foreignPrefixes: ['TELLTALE_'] }, commandEnvironment());
  } catch (error) {
    throw error instanceof ConfigError ? new CommandFailure(error.problems.join('\n')) : error;
  }
}

/** A locked data folder without a run file means that Telltale is still starting, or that a backup or restore is using it. */
async function explainNoPlatform(missingSettings: string): Promise<string> {
  const holder = await findFolderHolder(resolve(readSettings().TELLTALE_DEV_DIR));
  return holder === undefined
    ? `no platform is running here: start one with "telltale start", or set ${missingSettings}`
    : `Telltale (process ${holder}) is still starting here, or is busy with its data: try again when it is ready`;
}

/** Resolves the store URLs. Throws if no database is configured. */
export async function requireStoreUrls(): Promise<StoreUrls & { readonly databaseUrl: string }> {
  const { databaseUrl, redisUrl: redis, ...others } = await resolveStoreUrls();
  if (databaseUrl !== undefined) return { databaseUrl, redisUrl: redis, ...others };
  throw new CommandFailure(
    redis === undefined
      ? await explainNoPlatform('DATABASE_URL (and REDIS_URL)')
      : 'this command needs the database: set DATABASE_URL as well as REDIS_URL',
  );
}

/** Resolves the Redis URL. Throws if none is configured. */
export async function requireRedisUrl(): Promise<string> {
  const { databaseUrl, redisUrl: redis } = await resolveStoreUrls();
  if (redis !== undefined) return redis;
  throw new CommandFailure(
    databaseUrl === undefined
      ? await explainNoPlatform('REDIS_URL (and DATABASE_URL)')
      : 'this command needs Redis: set REDIS_URL as well as DATABASE_URL',
  );
}
