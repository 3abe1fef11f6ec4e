import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { writeLocalRuntimeInfo } from '../../../platform/config/run-file.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { openScratchFolder } from '../../../testbed/stack/scratch-folder.ts';
import { runTelltale } from '../../support/command-line.ts';
import { realDeadlines } from '../../support/deadlines.ts';
import { openEmbeddedDatabase } from '../../support/embedded-database.ts';
import { startRedis } from '../../support/redis.ts';

/** Longer than a connection to a server may take. */
const BUSY_MS = 4000;

test('a command waits while the embedded database serves another client', async () => {
  await using embedded = await openEmbeddedDatabase();
  await using redis = await startRedis();
  await using folder = await openScratchFolder(tmpdir(), 'telltale-busy-');
  await writeLocalRuntimeInfo(folder.path, {
    pid: process.pid,
    ingest_url: `http://127.0.0.1:${await findFreePort()}`,
    alerts_url: `ws://127.0.0.1:${await findFreePort()}`,
    redis_url: redis.url,
    database_url: embedded.database.options.connectionString ?? '',
    database_folder: folder.path,
  });
  using _deadlines = realDeadlines();
  const other = await embedded.database.connect();
  await other.query('BEGIN');
  const listing = runTelltale(['sites', 'list'], { TELLTALE_DEV_DIR: folder.path });
  await Promise.race([listing, delay(BUSY_MS)]);
  await other.query('COMMIT');
  other.release();
  const { code, stderr } = await listing;
  assert.equal(code, 0, stderr);
});
