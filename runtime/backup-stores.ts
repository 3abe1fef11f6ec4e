import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { printNotice } from '../cli/output/print.ts';
import { resolveStoreUrls } from '../cli/stores/find-stores.ts';
import { openRunningStores, type StoreOpener } from '../cli/system/backup/stores.ts';
import { commandEnvironment } from '../cli/terminal.ts';
import { findFolderHolder } from '../platform/files/lock-folder.ts';
import { INITIALISED_MARKER_FILE, moveDatabaseAside } from './database/database-folder.ts';
import { UnopenableDatabase } from './database/start-pglite.ts';
import { CommandFailure } from './process/failure.ts';
import { requireFreePorts } from './servers/check-ports.ts';
import { assertDataNotMoved } from './settings/moved-marker.ts';
import { parseStackSettings } from './settings/settings.ts';
import { LocalStack } from './stack.ts';

/** Starts the embedded stores of a stopped installation for the duration of a backup, restore or rollback. */
export const openBackupStores: StoreOpener = async (purpose, confirmReplacing) => {
  const settings = parseStackSettings(commandEnvironment());
  const { running } = await resolveStoreUrls();
  const { TELLTALE_DEV_DIR: folder, DATABASE_URL, REDIS_URL } = settings;
  const isRunning = running !== undefined && running.pid === (await findFolderHolder(folder));
  if (isRunning && (purpose === 'restore' || purpose === 'rollback'))
    throw new CommandFailure(`the installation in ${folder} is running: stop it first`);
  // With only one URL and no data folder, the other is a forgotten setting rather than an embedded store.
  const hasServers = existsSync(folder) ? DATABASE_URL && REDIS_URL : (DATABASE_URL ?? REDIS_URL);
  if (isRunning || hasServers) return await openRunningStores();
  assertDataNotMoved(settings);
  const markers = [DATABASE_URL ? [] : ['pglite', INITIALISED_MARKER_FILE], REDIS_URL ? [] : ['redis']];
  if (purpose !== 'restore' && !markers.every((path) => existsSync(join(folder, ...path))))
    throw new CommandFailure(`${folder} has no installation: set TELLTALE_DEV_DIR, or DATABASE_URL and REDIS_URL`);
  await requireFreePorts(settings, /_(REDIS|POSTGRES)_/);
  const stack = new LocalStack(settings, () => undefined);
  const close = (): Promise<void> => stack.close().then(() => undefined);
  try {
    return { ...(await stack.startStores()), isEmbedded: DATABASE_URL === undefined, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    if (!(error instanceof UnopenableDatabase) || confirmReplacing === undefined) throw error;
    await confirmReplacing(error.reason);
    printNotice(`Moved the files of that database to ${await moveDatabaseAside(join(folder, 'pglite'))}.`);
    return await openBackupStores(purpose);
  }
};
