import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { describe, test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { changeDevices } from '../../../control/fleet/devices/change-devices.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { createProjector, projectNow } from '../../support/projecting.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { appendPack } from '../../support/admitted-packs.ts';
import { standBefore } from '../../support/cut-off-server.ts';
import { describeTransitions, projectDevice, projectRule, readTransitions } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { readBacklog } from '../../support/persisting.ts';
import type { TestService } from '../../support/process.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { startPostgres } from '../../support/restartable-postgres.ts';
import { countRows } from '../../support/stored-rows.ts';
import { startWorkerProcess } from '../../support/worker-process.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';
import { realDeadlines } from '../../support/deadlines.ts';

const MAINTENANCE_MS = 6000;

let lastTimeUs = 0;

/** Each is newer than the one before, also within one millisecond: a reading that is not changes nothing live. */
async function sendReading(stores: WorkerStores, value: number): Promise<void> {
  lastTimeUs = Math.max(Date.now() * 1000, lastTimeUs + 1);
  await appendPack(stores.redis, { device: 'dev-1', readings: [numberReading('x', lastTimeUs, value)] });
}

/** Exit code 0 also means in time: a service that misses its drain deadline exits with 1. */
async function assertStops(worker: TestService): Promise<void> {
  const status = await worker.running.stop(30_000);
  assert.deepEqual(status, { code: 0, signal: null }, worker.running.lastLines().join('\n'));
}

/** How far each thread of a process stands back: as /proc has it, behind the name, which may hold anything. */
async function nicenessOf(pid: number): Promise<ReadonlySet<string | undefined>> {
  const threads = await readdir(`/proc/${pid}/task`);
  const stats = await Promise.all(threads.map((thread) => readFile(`/proc/${pid}/task/${thread}/stat`, 'utf8')));
  return new Set(stats.map((stat) => stat.slice(stat.lastIndexOf(')') + 2).split(' ')[16]));
}

async function isReady(worker: TestService): Promise<boolean> {
  return (await fetch(`${worker.adminUrl}/readyz`)).status === 200;
}

// They wait for deadlines, each on servers of its own.
describe('a worker', { concurrency: 2 }, () => {
  for (const database of ['refuses connections', 'never answers'] as const) {
    test(`a worker whose database ${database} starts, raises alerts, says what is missing and stops in order`, async () => {
      using _deadlines = realDeadlines();
      await using stores = await openWorkerStores();
      const { server, url } = await standBefore(stores.databaseUrl);
      await using _server = server;
      server.cutOff = true;
      const refusing = new URL(url);
      refusing.port = String(await findFreePort());
      await projectRule(stores.redis, thresholdRule());
      await projectDevice(stores.redis, 'dev-1');

      await using worker = await startWorkerProcess(
        stores.server.url,
        database === 'never answers' ? url : refusing.href,
      );
      await eventually(async () => {
        assert.deepEqual([...(await nicenessOf(worker.running.pid))].sort(), ['0', '5'], 'storing stands back');
      });
      await sendReading(stores, 99);
      await eventually(async () => assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-1 1']));
      await sendReading(stores, 0);
      await eventually(async () => assert.equal((await describeTransitions(stores.redis)).length, 2));
      await eventually(async () => {
        const ready = await fetch(`${worker.adminUrl}/readyz`);
        assert.equal(ready.status, 503);
        assert.match(await ready.text(), /the loop "persist [0-3]" fails/);
      });
      const { unacknowledged, unread } = await readBacklog(stores.redis);
      assert.equal(unacknowledged + unread, 2);
      await assertStops(worker);
    });
  }

  test('a worker that starts while PostgreSQL is stopped stores everything when it is back, alerts included', async () => {
    await using postgres = await startPostgres();
    await using stores = await openWorkerStores(postgres.url);
    const registry = new Registry(stores.database);
    await registry.registerDevices([deviceRegistration('dev-1')]);
    const version = await registry.applyRules([thresholdRule()]);
    {
      await using first = await startWorkerProcess(stores.server.url, postgres.url);
      await eventually(async () => assert.equal(await stores.redis.get(redisKeys.registryVersion), version));
      await eventually(async () => assert.ok(await isReady(first), 'the worker is not ready'));
      await assertStops(first);
    }
    await postgres.stop();
    await using worker = await startWorkerProcess(stores.server.url, postgres.url);
    for (const value of [99, 0, 99]) await sendReading(stores, value);
    await eventually(async () => assert.equal((await describeTransitions(stores.redis)).length, 3));
    assert.equal(await isReady(worker), false);

    await postgres.restart();
    await eventually(async () => assert.equal(await countRows(stores.database), 3));
    await eventually(async () => {
      const { rows } = await stores.database.query<{ state: string; transitions: number }>(
        `SELECT a.state, count(*)::int AS transitions FROM alerts a JOIN alert_transitions t ON t.alert_id = a.id
       GROUP BY a.id ORDER BY a.raised_at`,
      );
      assert.deepEqual(rows, [
        { state: 'cleared', transitions: 2 },
        { state: 'active', transitions: 1 },
      ]);
    });
    await eventually(async () => assert.ok(await isReady(worker), 'the worker is not ready'));
    await eventually(async () => assert.deepEqual(await readBacklog(stores.redis), { unacknowledged: 0, unread: 0 }));
    await assertStops(worker);
  });

  test('the end of maintenance raises a condition that still holds, while PostgreSQL is stopped', async () => {
    await using stores = await openWorkerStores();
    const registry = new Registry(stores.database);
    const devices = ['still-warm', 'cooled-down'];
    await registry.registerDevices(devices.map((id) => deviceRegistration(id)));
    await registry.applyRules([thresholdRule()]);
    const endMs = Date.now() + MAINTENANCE_MS;
    const action = { action: 'start-maintenance', ends_at: new Date(endMs).toISOString() } as const;
    valueOf(await changeDevices(stores, ADMIN, devices, action));
    // Within the maintenance, however long the next steps take.
    const sentUs = Math.min(Date.now(), endMs - 1) * 1000;
    await projectNow(stores, createProjector(stores));
    const stopped = new URL(stores.databaseUrl);
    stopped.port = String(await findFreePort());

    const warm = [numberReading('x', sentUs, 99)];
    await appendPack(stores.redis, { device: 'still-warm', receivedUs: sentUs, readings: warm });
    const cooling = [numberReading('x', sentUs, 99), numberReading('x', sentUs + 1, 0)];
    await appendPack(stores.redis, { device: 'cooled-down', receivedUs: sentUs, readings: cooling });
    await using worker = await startWorkerProcess(stores.server.url, stopped.href);
    await eventually(async () => assert.deepEqual(await describeTransitions(stores.redis), ['raised still-warm 1']));
    const [raised] = await readTransitions(stores.redis);
    assert.ok((raised?.transition.at_us ?? 0) >= endMs * 1000, 'the alert was raised during maintenance');
    await assertStops(worker);
    assert.deepEqual(await describeTransitions(stores.redis), ['raised still-warm 1']);
  });

  test('a worker whose Redis is flushed while it runs begins careful logs, projects again and goes on', async () => {
    await using stores = await openWorkerStores();
    const registry = new Registry(stores.database);
    await registry.registerDevices([deviceRegistration('dev-1')]);
    const version = await registry.applyRules([thresholdRule()]);
    await using worker = await startWorkerProcess(stores.server.url, stores.databaseUrl);
    const isProjected = async (): Promise<void> => {
      assert.equal(await stores.redis.get(redisKeys.registryVersion), version);
      assert.match((await stores.redis.get(redisKeys.epoch(0))) ?? '', /^\d+:\d+$/);
      assert.ok(await isReady(worker), 'the worker is not ready');
    };
    await eventually(isProjected);
    assert.match((await stores.redis.get(redisKeys.epoch(0))) ?? '', /:0$/);
    await stores.redis.flushall();
    await eventually(isProjected);
    assert.doesNotMatch((await stores.redis.get(redisKeys.epoch(0))) ?? '', /:0$/);
    // A reading that comes before the worker has heard of the rules again is stored, and looked at by none.
    let sent = 0;
    await eventually(async () => {
      await sendReading(stores, 99);
      sent += 1;
      assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-1 1']);
    });
    await eventually(async () => assert.equal(await countRows(stores.database), sent));
    await assertStops(worker);
  });

  test('a worker whose connections to Redis go silent opens new ones', async () => {
    using _deadlines = realDeadlines();
    await using stores = await openWorkerStores();
    const { server, url } = await standBefore(stores.server.url);
    await using _server = server;
    // In the database, or the worker would take it out of the projection when it starts.
    const registry = new Registry(stores.database);
    await registry.registerDevices([deviceRegistration('dev-1')]);
    const version = await registry.applyRules([thresholdRule()]);
    await using worker = await startWorkerProcess(url, stores.databaseUrl);
    await eventually(async () => {
      assert.equal(await stores.redis.get(redisKeys.registryVersion), version);
      assert.equal(await isReady(worker), true);
    });
    server.strand();
    await sendReading(stores, 99);
    await eventually(async () => {
      assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-1 1']);
      assert.equal(await countRows(stores.database), 1);
    });
    await assertStops(worker);
    assert.deepEqual(await readBacklog(stores.redis), { unacknowledged: 0, unread: 0 });
  });

  test('a worker whose Redis does not answer any more stops in time', async () => {
    using _deadlines = realDeadlines();
    await using stores = await openWorkerStores();
    const { server, url } = await standBefore(stores.server.url);
    await using _server = server;
    await using worker = await startWorkerProcess(url, stores.databaseUrl);
    await eventually(async () => assert.ok(await isReady(worker), 'the worker is not ready'));
    server.cutOff = true;
    await assertStops(worker);
  });

  test('a worker whose Redis is killed and comes back goes on by itself', async () => {
    await using stores = await openWorkerStores();
    const registry = new Registry(stores.database);
    await registry.registerDevices([deviceRegistration('dev-1')]);
    await registry.applyRules([thresholdRule()]);
    await using worker = await startWorkerProcess(stores.server.url, stores.databaseUrl);
    await eventually(async () =>
      assert.ok(await stores.redis.hexists(redisKeys.rules, 'strong-motion'), 'the rule is not projected'),
    );
    // The worker learns of the rule a moment after it is there.
    await eventually(async () => {
      await sendReading(stores, 99);
      assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-1 1']);
    });
    await stores.server.kill9();
    await eventually(async () => assert.equal(await isReady(worker), false));
    await stores.server.restart();
    await eventually(async () => assert.ok(await isReady(worker), 'the worker is not ready'));
    await eventually(() => sendReading(stores, 0));
    await eventually(async () => assert.equal((await describeTransitions(stores.redis))[1], 'cleared dev-1 2'));
    await eventually(async () => assert.ok((await countRows(stores.database)) >= 2, 'the rows are not stored'));
    await assertStops(worker);
  });
});
