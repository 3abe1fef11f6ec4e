import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Pool } from 'pg';
import { createLogger } from '../../platform/log/logger.ts';
import { migrate } from '../../platform/postgres/migrate.ts';
import { openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import { serveDatabase } from '../../runtime/database/database-listener.ts';
import { openPgliteFolder } from '../../runtime/database/embedded-database.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';

export interface TestEmbeddedDatabase extends AsyncDisposable {
  readonly database: Pool;
}

async function serve(dataDir: string): Promise<{ readonly url: string; readonly close: () => Promise<void> }> {
  const db = await openPgliteFolder(dataDir);
  const port = await findFreePort();
  const server = await serveDatabase(db, port, assert.ifError);
  const close = async (): Promise<void> => {
    await server.close();
    await db.close();
  };
  return { url: `postgres://postgres@127.0.0.1:${port}/postgres`, close };
}

/** The database that `npm start` has, migrated. */
export async function openEmbeddedDatabase(): Promise<TestEmbeddedDatabase> {
  const parent = await mkdtemp(join(tmpdir(), 'telltale-embedded-'));
  const folder = join(parent, 'pglite');
  const { url, close } = await serve(folder);
  await migrate(url, () => undefined);
  const database = openPostgresPool({ url, name: 'test', maxConnections: 2 }, createLogger('test', 'silent'));
  return {
    database,
    [Symbol.asyncDispose]: async () => {
      await database.end();
      await close();
      await rm(parent, { recursive: true });
    },
  };
}
