import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { migrate } from '../../../platform/postgres/migrate.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { appendPack } from '../../support/admitted-packs.ts';
import { eventually } from '../../support/eventually.ts';
import { PGBOUNCER, startPooler } from '../../support/pgbouncer.ts';
import { createEmptyDatabase } from '../../support/postgres.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { countRows } from '../../support/stored-rows.ts';
import { startWorkerProcess } from '../../support/worker-process.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

const skip = PGBOUNCER === undefined ? 'there is no pgbouncer here' : false;

test(
  'through PgBouncer in transaction mode a database is migrated, and a worker stores readings and alerts',
  { skip },
  async () => {
    await using empty = await createEmptyDatabase();
    await using pooler = await startPooler(empty.url);
    // At once, as two machines that start together.
    await Promise.all([migrate(pooler.url, () => undefined), migrate(pooler.url, () => undefined)]);
    await using stores = await openWorkerStores(pooler.url);
    const { rows } = await stores.database.query<{ zone: string }>(`SELECT current_setting('TimeZone') AS zone`);
    assert.deepEqual(rows, [{ zone: 'UTC' }]);
    const registry = new Registry(stores.database);
    await registry.registerDevices([deviceRegistration('dev-1')]);
    const version = await registry.applyRules([thresholdRule()]);
    await using worker = await startWorkerProcess(stores.server.url, pooler.url);
    await eventually(async () => {
      assert.equal(await stores.redis.get(redisKeys.registryVersion), version);
      assert.equal((await fetch(`${worker.adminUrl}/readyz`)).status, 200);
    });
    let sent = 0;
    await eventually(async () => {
      sent += 1;
      await appendPack(stores.redis, { device: 'dev-1', readings: [numberReading('x', Date.now() * 1000, 99)] });
      assert.deepEqual((await stores.database.query('SELECT state FROM alerts')).rows, [{ state: 'active' }]);
    });
    await eventually(async () => assert.equal(await countRows(stores.database), sent));
  },
);
