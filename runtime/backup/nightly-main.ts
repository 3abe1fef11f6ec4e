import { rm } from 'node:fs/promises';
import { explainFailure } from '../../cli/explain-failure.ts';
import { withRedis } from '../../cli/stores/with-stores.ts';
import { listArchives } from '../../cli/system/backup/archive-folder.ts';
import { writeBackup } from '../../cli/system/backup/back-up.ts';
import { createFolder, openRunningStores, rethrowWithFix } from '../../cli/system/backup/stores.ts';
import { formatBytes } from '../../cli/system/retention/format-size.ts';
import { readFreeBytes } from '../../platform/files/free-space.ts';
import { CommandFailure, runMain } from '../process/failure.ts';

const KEEP = 3;
/** Above the amount at which health reports a disk as almost full. */
const MIN_FREE_BYTES = 300_000_000;

async function requireRoom(folder: string, bytesToWrite = 0): Promise<void> {
  const freeBytes = await readFreeBytes(folder);
  const needed = MIN_FREE_BYTES + bytesToWrite;
  if (freeBytes === undefined || freeBytes >= needed) return;
  throw new CommandFailure(`${folder} has ${formatBytes(freeBytes)} free, and a backup needs ${formatBytes(needed)}`);
}

async function backUpNightly(folder: string): Promise<void> {
  const { databaseUrl, redisUrl } = await openRunningStores();
  await createFolder(folder);
  const { archives } = await listArchives(folder, 'nightly');
  for (const { isPartial, path } of archives) if (isPartial) await rm(path);
  await requireRoom(folder, archives.find(({ isPartial }) => !isPartial)?.bytes);
  const plan = { folder, kind: 'nightly', keep: KEEP, beforeRecord: () => requireRoom(folder) } as const;
  await withRedis(redisUrl, (redis) => writeBackup(plan, {}, redis, databaseUrl));
}

/** One nightly backup: `node nightly-main.js <folder>`. The last line of a failure is its reason. */
await runMain(async () => {
  try {
    await backUpNightly(process.argv[2] ?? '').catch(rethrowWithFix);
    return 0;
  } catch (error) {
    throw new CommandFailure(explainFailure(error).replaceAll('\n', ' '));
  }
});
