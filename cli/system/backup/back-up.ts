import { rm } from 'node:fs/promises';
import { resolve, sep } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { readFreeBytes } from '../../../platform/files/free-space.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { VERSION } from '../../../platform/version.ts';
import { explainFailure } from '../../explain-failure.ts';
import { parseDurationMs } from '../../options/duration.ts';
import { parseLimit } from '../../options/parse-limit.ts';
import { printConfirmation, printNotice, printResult, printWarnings, type OutputOptions } from '../../output/print.ts';
import { requireRedisUrl } from '../../stores/find-stores.ts';
import { withRedis } from '../../stores/with-stores.ts';
import { formatBytes } from '../retention/format-size.ts';
import { archivePathAt, listArchives, type ArchiveKind } from './archive-folder.ts';
import { readArchive, writeArchive } from './archive.ts';
import { dumpDatabase, isUnmigrated } from './database.ts';
import { dumpRedis } from './dump-redis.ts';
import type { BackupRecord } from './records.ts';
import { recordResult, recordSchedule, recordUnmonitored } from './schedule-record.ts';
import { isSameInstallation, readPassphrase, readSecrets } from './secrets.ts';
import { createFolder, findDataFolder, openRunningStores, rethrowWithFix, type StoreOpener } from './stores.ts';

export interface BackupOptions extends OutputOptions {
  readonly secrets?: string;
  readonly keep?: string;
  readonly every?: string;
  readonly repeat: boolean;
}

const RETRY_MS = 15 * 60_000;
/** A partial archive that has not grown for this long belongs to a backup that was killed. */
const ABANDONED_MS = 3_600_000;
/** Above the amount at which health reports a disk as almost full. */
const MIN_FREE_BYTES = 300_000_000;
const FIRST_MIGRATION_POLL_MS = 2000;

export async function backUp(
  folder: string | undefined,
  options: BackupOptions,
  openStores: StoreOpener = openRunningStores,
): Promise<void> {
  const keep = options.keep === undefined ? Infinity : parseLimit('--keep', options.keep, 10_000);
  const everyMs =
    options.every === undefined ? undefined : options.every === 'off' ? 0 : parseDurationMs(options.every);
  if (options.repeat && !everyMs) throw new UsageFailure('--repeat needs an interval, such as --every 1d');
  if (folder === undefined) {
    if (everyMs !== 0) throw new UsageFailure("missing required argument 'folder'");
    await withRedis(await requireRedisUrl(), recordUnmonitored);
    return printConfirmation(options, { monitored: false }, 'Health ignores backups until one runs with --every.');
  }
  const run = async (): Promise<void> => {
    await using stores = await openStores('backup');
    await withRedis(stores.redisUrl, async (redis) => {
      if (everyMs) await recordSchedule(redis, everyMs);
      try {
        await writeBackup(
          { folder, kind: 'requested', keep, leavesRoom: options.repeat },
          options,
          redis,
          stores.databaseUrl,
        ).catch(rethrowWithFix);
      } catch (error) {
        await recordResult(redis, everyMs, explainFailure(error)).catch(() => undefined);
        throw error;
      }
      await recordResult(redis, everyMs);
    });
  };
  if (!options.repeat || everyMs === undefined) return await run();
  // A new installation starts its backup service together with its first migration, and has nothing to back up before that.
  const isNew = async (): Promise<boolean> => await isUnmigrated((await openRunningStores()).databaseUrl);
  while (await isNew().catch(() => false)) await delay(FIRST_MIGRATION_POLL_MS);
  for (let isFirst = true; ; isFirst = false) {
    const found = await listArchives(folder).catch(() => undefined);
    // Counted from the newest archive, so that restarts do not rotate the older ones away.
    const newest = found?.archives.find(({ isPartial }) => !isPartial);
    const waitMs = (newest ? Math.min(newest.createdMs, newest.modifiedMs) : 0) + everyMs - Date.now();
    if (waitMs > 0) {
      if (isFirst) printWarnings(found?.warnings ?? []);
      // The newest archive may be a manual one, or Redis may have lost the schedule.
      await requireRedisUrl()
        .then((url) => withRedis(url, (redis) => recordSchedule(redis, everyMs)))
        .catch(() => undefined);
      await delay(Math.min(waitMs, RETRY_MS));
    } else
      await run().catch(async (error: unknown) => {
        printNotice(`The backup failed, and will be retried: ${explainFailure(error)}`);
        await delay(Math.min(everyMs, RETRY_MS));
      });
  }
}

interface BackupPlan {
  readonly folder: string;
  readonly kind: ArchiveKind;
  readonly keep: number;
  /** For the backups that run by default. They may share the stores' disk, and must fail before they fill it. */
  readonly leavesRoom: boolean;
}

async function requireRoom(folder: string, bytesToWrite = 0): Promise<void> {
  const freeBytes = await readFreeBytes(folder);
  const needed = MIN_FREE_BYTES + bytesToWrite;
  if (freeBytes === undefined || freeBytes >= needed) return;
  throw new CommandFailure(`${folder} has ${formatBytes(freeBytes)} free, and a backup needs ${formatBytes(needed)}`);
}

export async function writeBackup(
  { folder, kind, keep, leavesRoom }: BackupPlan,
  options: OutputOptions & Pick<BackupOptions, 'secrets'>,
  redis: Redis,
  databaseUrl: string,
): Promise<void> {
  const passphrase = readPassphrase();
  const shards = await redis.get(redisKeys.shardCount);
  if (shards !== null && !/^\d+$/.test(shards)) throw new CommandFailure(`Redis holds ${shards}: finish it first`);
  const createdMs = Date.now();
  const path = archivePathAt(folder, kind, createdMs);
  const files = await readSecrets(options.secrets, findDataFolder());
  const from = options.secrets ?? findDataFolder();
  const outer = [findDataFolder(), from].find((each) => each && resolve(path).startsWith(resolve(each) + sep));
  if (outer)
    printWarnings([`${folder} is inside ${outer}, and would be lost with it: choose a folder on another disk`]);
  await createFolder(folder);
  const { archives, warnings } = await listArchives(folder, kind);
  printWarnings(warnings);
  for (const each of archives) if (each.isPartial && each.modifiedMs < createdMs - ABANDONED_MS) await rm(each.path);
  if (leavesRoom) await requireRoom(folder, archives.find(({ isPartial }) => !isPartial)?.bytes);
  async function* records(): AsyncGenerator<BackupRecord> {
    yield { type: 'start', version: VERSION, createdMs, shards: shards === null ? null : Number(shards) };
    yield* files;
    // Redis first: a reading that leaves the log in between is then in the database's snapshot.
    for (const dump of [dumpRedis(redis), dumpDatabase(databaseUrl)]) {
      for await (const record of dump) {
        if (leavesRoom) await requireRoom(folder);
        yield record;
      }
    }
  }
  const bytes = await writeArchive(path, records(), passphrase);
  const others = (await listArchives(folder, kind)).archives.filter((each) => !each.isPartial && each.path !== path);
  const deleted: string[] = [];
  for (const { path: old } of others.slice(keep - 1))
    if (await isSameInstallation(files, readArchive(old, passphrase)).catch(() => false)) deleted.push(old);
    else printWarnings([`kept ${old}, which is unreadable or has another passphrase or key ring: delete it yourself`]);
  for (const each of deleted) await rm(each);
  const encrypted = passphrase !== undefined;
  printResult(options, { path, bytes, encrypted, secrets: files.map((file) => file.path), deleted }, [
    `Wrote ${path} (${formatBytes(bytes)}, ${encrypted ? 'encrypted' : 'not encrypted'})${from === undefined ? '' : `, with the secrets of ${from}`}.`,
    ...deleted.map((each) => `Deleted ${each}.`),
  ]);
}
