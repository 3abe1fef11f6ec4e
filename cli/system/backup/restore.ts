import { existsSync } from 'node:fs';
import { join } from 'node:path';
import pg from 'pg';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { DEFAULT_SHARD_COUNT } from '../../../contracts/redis/shard.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { findUnknownMigration } from '../../../platform/postgres/migration-files.ts';
import { migrate } from '../../../platform/postgres/migrate.ts';
import { assertSafeRedisConfig, UNFINISHED_RESTORE } from '../../../platform/redis/check-redis.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { scanTelltaleKeys } from '../../../platform/redis/scan-keys.ts';
import { explainFailure } from '../../explain-failure.ts';
import { confirmOrThrow } from '../../options/confirm.ts';
import { printNotice, printResult, printWarnings, type OutputOptions } from '../../output/print.ts';
import { readCommandLineSettings } from '../../stores/find-service-urls.ts';
import { withRedis } from '../../stores/with-stores.ts';
import { readArchive } from './archive.ts';
import { connectToDatabase, hasTelltaleTables, loadDatabase } from './database.ts';
import type { BackupRecord, RecordOf } from './records.ts';
import { endActiveAlerts, loadRedis, requireStoppedServices, resetProofsAndRollouts } from './restore-live-state.ts';
import { findChangedSecrets, stageSecrets, withoutServerUrls } from './secrets.ts';
import { findDataFolder, openRunningStores, rethrowWithFix, type BackupStores, type StoreOpener } from './stores.ts';
import { PrimaryClient } from '../../../platform/postgres/primary-client.ts';

export interface RestoreOptions extends OutputOptions {
  readonly secrets?: string;
  readonly secretsOnly: boolean;
  readonly check: boolean;
  readonly yes: boolean;
}

type Archive = Awaited<ReturnType<typeof verifyArchive>>;

export async function restore(
  path: string,
  options: RestoreOptions,
  openStores: StoreOpener = openRunningStores,
): Promise<void> {
  if (options.secretsOnly && options.secrets === undefined)
    throw new UsageFailure('--secrets-only needs --secrets <folder>');
  const archive = await verifyArchive(path).catch(rethrowWithFix);
  const { start, rows, files } = archive;
  const createdAt = new Date(start.createdMs).toISOString();
  const result = { created_at: createdAt, version: start.version, rows, secrets: files.map((file) => file.path) };
  const about = `the backup of ${createdAt} (Telltale ${start.version}; rows: ${rows}, secret files: ${files.length})`;
  if (options.check) return printResult(options, result, [`Verified ${about}.`]);
  if (options.secretsOnly) {
    await using secrets = await confirmAndStage(archive, options.secrets, [], options);
    await secrets.commit();
    return printResult(options, result, [`Restored the secrets of ${about}.`]);
  }
  let { yes } = options;
  await using stores = await openStores('restore', async (reason) => {
    printNotice(reason);
    const question = `Move it aside, and replace this installation's data and keys with the backup of ${createdAt}?`;
    if (!yes) await confirmOrThrow(question, 'nothing was changed');
    yes = true;
  });
  const ended = await withRedis(stores.redisUrl, (redis) => restoreStores(archive, stores, redis, { ...options, yes }));
  printResult(options, { ...result, ended_alerts: ended }, [
    `Restored ${about}.`,
    ...(ended === 0
      ? []
      : [`Alerts that were active and are now ended: ${ended}. Rules raise new ones from new readings.`]),
    (start.shards ?? DEFAULT_SHARD_COUNT) === DEFAULT_SHARD_COUNT
      ? 'Start Telltale now.'
      : `Start Telltale with TELLTALE_SHARDS=${start.shards}.`,
    'For its first half minute, workers log lost shard logs and devices get nonce-too-old, which prevents replays.',
    'Revoke again what was revoked since the backup, and reset sirens by hand: see "After a restore" in docs/backup.md.',
  ]);
}

/** Reads the whole archive once, before anything is changed. */
async function verifyArchive(path: string) {
  const { TELLTALE_BACKUP_PASSPHRASE: passphrase } = readCommandLineSettings();
  const read = (): AsyncIterable<BackupRecord> => readArchive(path, passphrase);
  const files: RecordOf<'file'>[] = [];
  let [start, schema, rows]: [RecordOf<'start'>?, RecordOf<'schema'>?, number?] = [];
  for await (const record of read()) {
    if (record.type === 'start') start = record;
    else if (record.type === 'schema') schema = record;
    else if (record.type === 'file') files.push(record);
    else if (record.type === 'rows') rows = (rows ?? 0) + record.rows.length;
  }
  if (start === undefined || schema === undefined || rows === undefined)
    throw new CommandFailure(`${path} holds no database`);
  if (findUnknownMigration(schema.migrations) !== undefined)
    throw new CommandFailure(`${path} is from a newer Telltale (${start.version}): restore it with that version`);
  return { start, schema, rows, files, read };
}

/** @param replaced the stores that already hold data */
async function confirmAndStage(
  { start, files }: Archive,
  folder: string | undefined,
  replaced: readonly string[],
  { yes }: RestoreOptions,
) {
  if (folder === undefined && files.length > 0)
    printWarnings(["the backup's secrets are not restored without --secrets <folder>"]);
  const changed = folder === undefined ? [] : await findChangedSecrets(files, folder);
  const all = [...replaced, ...changed.map(({ path }) => join(folder ?? '', path)).filter((path) => existsSync(path))];
  if (all.length > replaced.length) printNotice('Replaced files are kept as <name>.replaced-<Unix time in ms>.');
  if (all.length > 0 && !yes)
    await confirmOrThrow(
      `Replace ${new Intl.ListFormat('en-GB').format(all)} with the backup of ${new Date(start.createdMs).toISOString()}?${replaced.length > 0 ? ' Newer data is lost for good.' : ''}`,
      'nothing was changed',
    );
  return await stageSecrets(changed, folder ?? '');
}

/** Returns the number of alerts that it ended. */
async function restoreStores(
  archive: Archive,
  stores: BackupStores,
  redis: Redis,
  options: RestoreOptions,
): Promise<number> {
  const { start, schema, files, read } = archive;
  await assertSafeRedisConfig(redis, 'all');
  await requireStoppedServices(redis);
  await using database = await connectToDatabase(stores.databaseUrl);
  const where = stores.isEmbedded
    ? `the database of ${findDataFolder()}`
    : `the database ${database.database} on ${database.host}`;
  const replaced = [
    ...((await hasTelltaleTables(database)) ? [`the data in ${where}`] : []),
    ...((await scanTelltaleKeys(redis).next()).done === true ? [] : ['the data in Redis']),
  ];
  const folder = options.secrets ?? findDataFolder();
  await using secrets = await confirmAndStage(
    stores.isEmbedded ? { ...archive, files: files.map(withoutServerUrls) } : archive,
    folder,
    replaced,
    options,
  );
  await loadDatabase(database, schema, read()).catch(failWith('Nothing was changed.'));
  // From here on, the marker keeps services from starting on half of a restore.
  await redis.set(redisKeys.shardCount, UNFINISHED_RESTORE);
  const pool = new pg.Pool({ Client: PrimaryClient, connectionString: stores.databaseUrl, max: 1 }).on(
    'error',
    () => undefined,
  );
  try {
    await database.query('COMMIT');
    await secrets.commit();
    await migrate(stores.databaseUrl, () => undefined);
    await resetProofsAndRollouts(pool);
    await loadRedis(redis, pool, read());
    const ended = await endActiveAlerts(pool, start.createdMs);
    await (start.shards === null ? redis.del(redisKeys.shardCount) : redis.set(redisKeys.shardCount, start.shards));
    return ended;
  } catch (error) {
    return failWith('The restore is unfinished. Fix the cause and run it again.')(error);
  } finally {
    await pool.end();
  }
}

const failWith =
  (outcome: string) =>
  (error: unknown): never => {
    throw new CommandFailure(`${explainFailure(error)}\n${outcome}`, { cause: error });
  };
