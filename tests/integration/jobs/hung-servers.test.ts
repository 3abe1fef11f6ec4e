import assert from 'node:assert/strict';
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { standBefore } from '../../support/cut-off-server.ts';
import { startService } from '../../support/process.ts';
import { requireVariable } from '../../support/require-variable.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

test('the API and the jobs service exit with 0 on SIGTERM while Redis and PostgreSQL hang', async () => {
  await using stores = await openWorkerStores();
  const [redis, postgres] = [await standBefore(stores.server.url), await standBefore(stores.databaseUrl)];
  await using _redis = redis.server;
  await using _postgres = postgres.server;
  const settings = {
    REDIS_URL: redis.url,
    DATABASE_URL: postgres.url,
    TELLTALE_API_KEY_RING: KeyRing.createKey('test'),
  };
  const port = await findFreePort();
  await using jobs = await startService('jobs', settings);
  await using api = await startService('api', {
    ...settings,
    TELLTALE_API_PORT: String(port),
    TELLTALE_API_TOKENS_DIR: await mkdtemp(join(requireVariable('TELLTALE_TEST_DATA'), 'tokens-')),
    TELLTALE_API_ALERTS_URL: `http://127.0.0.1:${await findFreePort()}`,
  });
  redis.server.cutOff = postgres.server.cutOff = true;
  // Leaves an entry in the request log, which the API tries to store before it exits.
  assert.equal((await fetch(`http://127.0.0.1:${port}/v1/devices`)).status, 401);
  const statuses = await Promise.all([api, jobs].map(({ running }) => running.stop(30_000)));
  const lastLines = [api, jobs].flatMap(({ running }) => running.lastLines(3)).join('\n');
  assert.deepEqual(
    statuses.map(({ code }) => code),
    [0, 0],
    lastLines,
  );
});
