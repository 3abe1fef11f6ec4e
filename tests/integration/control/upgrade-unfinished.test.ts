import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { checkUpgradeFinished } from '../../../control/upgrade-unfinished.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

test('a write is refused only while a process from before its release runs', async () => {
  await using stores = await openWorkerStores();
  const versions = { worker: '0.7.0', notifier: '0.9.0', api: '0.10.0' };
  for (const [service, version] of Object.entries(versions))
    await stores.redis.zadd(
      redisKeys.processes,
      Date.now() + 60_000,
      JSON.stringify({ service, machine: 'a', version }),
    );

  assert.equal(await checkUpgradeFinished(stores.redis, '0.7.0', 'a site'), undefined);
  const refusal = await checkUpgradeFinished(stores.redis, '0.10.0', 'a shelf');
  assert.equal(refusal?.code, 'upgrade-unfinished');
  assert.match(refusal.detail, /^a shelf needs release 0\.10\.0 everywhere, .* an older one: notifier, worker\./);
});
