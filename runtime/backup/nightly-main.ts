import { rm } from 'node:fs/promises';
import { explainFailure } from '../../cli/explain-failure.ts';
import { withRedis } from '../../cli/stores/with-stores.ts';
import { listArchives } from '../../cli/system/backup/archive-folder.ts';
import { writeBackup } from '../../cli/system/backup/back-up.ts';
import { createFolder, openRunningStores, rethrowWithFix } from '../../cli/system/backup/stores.ts';
import { formatBytes } from '../../cli/system/retention/format-size.ts';
import { readFreeBytes } from '../../platform/files/free-space.ts';
import { countRaisedAlerts, readLatestAlertCursor } from '../audit/raised-alerts.ts';
import { CommandFailure, runMain } from '../process/failure.ts';
import { GAVE_WAY_EXIT_CODE, GIVE_WAY_FLAG } from './nightly-contract.ts';

const KEEP = 3;
/** Above the amount at which health reports a disk as almost full. */
const MIN_FREE_BYTES = 300_000_000;

class AlertRaised extends Error {}

async function requireRoom(folder: string, bytesToWrite = 0): Promise<void> {
  const [freeBytes, needed] = [await readFreeBytes(folder), MIN_FREE_BYTES + bytesToWrite];
  if (freeBytes === undefined || freeBytes >= needed) return;
  throw new CommandFailure(`${folder} has ${formatBytes(freeBytes)} free, and a backup needs ${formatBytes(needed)}`);
}

async function backUpNightly(folder: string, givesWay: boolean): Promise<void> {
  const { databaseUrl, redisUrl } = await openRunningStores();
  await createFolder(folder);
  const { archives } = await listArchives(folder, 'nightly');
  for (const { isPartial, path } of archives) if (isPartial) await rm(path);
  await requireRoom(folder, archives.find(({ isPartial }) => !isPartial)?.bytes);
  const cursor = await readLatestAlertCursor(redisUrl);
  const beforeRecord = async (): Promise<void> => {
    await requireRoom(folder);
    if (givesWay && (await countRaisedAlerts(redisUrl, cursor)) > 0) throw new AlertRaised();
  };
  const plan = { folder, kind: 'nightly', keep: KEEP, beforeRecord } as const;
  await withRedis(redisUrl, (redis) => writeBackup(plan, {}, redis, databaseUrl));
}

/** One nightly backup: `node nightly-main.js <folder> [--give-way]`. The last line of a failure is its reason. */
await runMain(async () => {
  const [folder = '', flag] = process.argv.slice(2);
  try {
    await backUpNightly(folder, flag === GIVE_WAY_FLAG).catch(rethrowWithFix);
    return 0;
  } catch (error) {
    if (!(error instanceof AlertRaised)) throw new CommandFailure(explainFailure(error).replaceAll('\n', ' '));
    console.log('An alert was raised, so the backup is put off.');
    return GAVE_WAY_EXIT_CODE;
  }
});
