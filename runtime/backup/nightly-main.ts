import { rm } from 'node:fs/promises';
import { explainFailure } from '../../cli/explain-failure.ts';
import { withRedis } from '../../cli/stores/with-stores.ts';
import { listArchives } from '../../cli/system/backup/archive-folder.ts';
import { writeBackup } from '../../cli/system/backup/back-up.ts';
import { createFolder, openRunningStores, rethrowWithFix } from '../../cli/system/backup/stores.ts';
import { CommandFailure, runMain } from '../process/failure.ts';

const KEEP = 3;

async function backUpNightly(folder: string): Promise<void> {
  const { databaseUrl, redisUrl } = await openRunningStores();
  await createFolder(folder);
  const { archives } = await listArchives(folder, 'nightly');
  for (const { isPartial, path } of archives) if (isPartial) await rm(path);
  const plan = { folder, kind: 'nightly', keep: KEEP, leavesRoom: true } as const;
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
