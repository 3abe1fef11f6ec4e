import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { startPglite } from '../../../runtime/database/start-pglite.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import type { OrphanProcessGuard } from '../../../runtime/process/guard.ts';
import type { ChaosDatabase } from './chaos-database.ts';

/** Prepares the embedded database without starting it. */
export async function prepareEmbeddedPostgres(folder: string, guard: OrphanProcessGuard): Promise<ChaosDatabase> {
  const port = await findFreePort();
  await mkdir(folder, { recursive: true });
  return {
    url: `postgres://postgres@127.0.0.1:${port}/postgres`,
    start: async () => {
      const options = { port, folder: join(folder, 'pglite'), logPath: join(folder, `pglite-${Date.now()}.log`) };
      return (await startPglite(options, guard)).process;
    },
    createDatabase: () => Promise.resolve(),
    disk: undefined,
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}
