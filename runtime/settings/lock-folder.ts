import { open, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isProcessAlive } from '../../platform/lifecycle/is-alive.ts';
import { CommandFailure } from '../process/failure.ts';

/** Locks the data folder, because a second instance would corrupt the embedded database. */
export async function lockFolder(folder: string): Promise<AsyncDisposable> {
  const path = join(folder, 'start.lock');
  const holder = Number(await readFile(path, 'utf8').catch(() => ''));
  if (holder > 0 && holder !== process.pid && isProcessAlive(holder)) {
    throw new CommandFailure(
      `Another Telltale (process ${holder}) uses ${folder}. Stop it, or set TELLTALE_DEV_DIR to another folder and the TELLTALE_*_PORT variables to other ports.`,
    );
  }
  await rm(path, { force: true });
  const file = await open(path, 'wx', 0o600);
  await file.writeFile(String(process.pid));
  await file.close();
  return { [Symbol.asyncDispose]: () => rm(path, { force: true }) };
}
