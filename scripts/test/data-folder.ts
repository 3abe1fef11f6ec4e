import { chmod, mkdtemp, rm, statfs } from 'node:fs/promises';
import { freemem, tmpdir } from 'node:os';
import { join } from 'node:path';

const MEMORY = '/dev/shm';
/** Free memory required to use tmpfs; a run's databases need less than half of this. */
const ENOUGH_BYTES = 8 * 2 ** 30;

/**
 * Creates the test servers' data folder, on tmpfs if there is enough memory: the data is disposable, and Redis would
 * otherwise fsync to disk on every write.
 */
export async function openTestDataFolder(): Promise<AsyncDisposable & { readonly path: string }> {
  const free = await statfs(MEMORY).then(
    ({ bavail, bsize }) => Math.min(bavail * bsize, freemem()),
    () => 0,
  );
  const path = await mkdtemp(join(free < ENOUGH_BYTES ? tmpdir() : MEMORY, 'telltale-data-'));
  // PostgreSQL runs as an unprivileged user, which needs access.
  await chmod(path, 0o755);
  return { path, [Symbol.asyncDispose]: () => rm(path, { recursive: true, force: true }) };
}
