import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { deleteRule } from '../../../control/alerting/rules/delete-rule.ts';
import { updateDevice } from '../../../control/fleet/devices/change-device.ts';
import { loadRuleTargets } from '../../../control/fleet/devices/metric-watch.ts';
import { loadLimitHistory } from '../../../control/fleet/records/limit-history.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

const LOWER = { or_below: { limit: 2, clear_limit: 2 } };

let stores: WorkerStores;
let registry: Registry;
before(async () => {
  stores = await openWorkerStores();
  registry = new Registry(stores.database);
  // No worker runs, so deleting a rule would wait for one.
  await stores.redis.set(redisKeys.registryVersion, '1000000');
});
after(async () => await stores[Symbol.asyncDispose]());

/** A time that is after every earlier change and before every later one. */
async function mark(): Promise<number> {
  await delay(2);
  const nowMs = Date.now();
  await delay(2);
  return nowMs;
}

async function setRule(id: string, tag: string, limit: number, more: object = {}): Promise<void> {
  const scope = { metrics: ['temperature'], tags: [tag] };
  await registry.applyRules([thresholdRule({ id, scope, limit, clear_limit: limit, ...more })]);
}

async function retag(device: string, tag: string): Promise<void> {
  valueOf(await updateDevice(stores, ADMIN, device, { tags: [tag] }));
}

async function addDevice(device: string, tag: string): Promise<void> {
  await registry.registerDevices([deviceRegistration(device)]);
  await retag(device, tag);
}

async function limitsOf(device: string, fromMs: number, toMs: number) {
  const [target] = await loadRuleTargets(stores.database, [device]);
  assert.ok(target);
  const list = await loadLimitHistory(stores.database, [device], { fromMs, toMs });
  const limits = list(target, { device, metricId: 1, name: 'temperature', unit: 'Cel' });
  return limits.map(({ min, max, assumed }) => [min, max, assumed]);
}

test('a retagged device keeps the limits of its earlier tags', async () => {
  await setRule('fridges', 'fridge', 8, LOWER);
  await setRule('rooms', 'room', 25, LOWER);
  await addDevice('moved', 'fridge');
  const startMs = await mark();
  const fridgeMs = await mark();
  await retag('moved', 'room');
  valueOf(await updateDevice(stores, ADMIN, 'moved', { name: 'tags' }));
  const roomMs = await mark();
  await retag('moved', 'fridge');
  assert.deepEqual(await limitsOf('moved', startMs, fridgeMs), [[2, 8, false]]);
  assert.deepEqual(await limitsOf('moved', roomMs, roomMs + 1), [[2, 25, false]]);
  assert.deepEqual(await limitsOf('moved', startMs, await mark()), [
    [2, 8, false],
    [2, 25, false],
    [2, 8, false],
  ]);
});

test('a deleted rule keeps the limits of each version, also if its id is used again', async () => {
  await addDevice('kept', 'vaccine');
  await setRule('vaccines', 'vaccine', 8);
  const startMs = await mark();
  await setRule('vaccines', 'vaccine', 7, LOWER);
  await mark();
  await setRule('vaccines', 'vaccine', 6);
  await mark();
  valueOf(await deleteRule(stores, ADMIN, 'vaccines'));
  await mark();
  await setRule('vaccines', 'vaccine', 25);
  await mark();
  await setRule('vaccines', 'vaccine', 30);
  const endMs = await mark();
  assert.deepEqual(await limitsOf('kept', startMs, endMs), [
    [null, 8, false],
    [2, 7, false],
    [null, 6, false],
    [null, 25, true],
    [null, 25, false],
    [null, 30, false],
  ]);

  // As if the entries before the first edit had expired.
  await stores.database.query(
    `UPDATE audit_head SET anchor_seq = (SELECT max(seq) FROM audit_entries WHERE at < to_timestamp($1::float8))`,
    [startMs / 1000],
  );
  assert.deepEqual((await limitsOf('kept', startMs, endMs))[0], [2, 7, true]);
});
