import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PublicSensors } from '../../../control/notifications/subscribers/public-sensors.ts';
import { HealthMonitor } from '../../../control/system/health/monitor.ts';
import type { RuleHealth } from '../../../core/health/assess.ts';
import type { DeviceStates } from '../../../core/health/device-states.ts';
import { openScene } from '../../support/scenes/open-scene.ts';
import { SHAKEN_TOWN } from '../../support/scenes/shaken-town.ts';
import { SPARSE_NETWORK } from '../../support/simulated-stations.ts';

test('without a database, shaken stations count until they fall silent or lose their vote', async (t) => {
  await using stores = await openScene(SHAKEN_TOWN);
  const report = await new HealthMonitor({ redis: stores.redis, database: undefined }).report();
  const states = report.snapshot.lastStates ?? assert.fail('no device states');
  const heardMs = Math.max(...SPARSE_NETWORK.map(({ device }) => states.lastSeenMs(device) ?? 0));
  const sensors = new PublicSensors(stores.redis);
  assert.equal(await sensors.read(report), undefined, 'an exercise rule warns no resident');

  let nowMs = heardMs + 10_000;
  t.mock.method(Date, 'now', () => nowMs);
  async function read(changes: Partial<DeviceStates> = {}, canFire: RuleHealth['canFire'] = 'yes') {
    const rules = report.rules.map((each): RuleHealth => ({
      ...each,
      canFire,
      rule: { ...each.rule, status: 'Actual' },
    }));
    const snapshot = { ...report.snapshot, lastStates: { ...states, ...changes } };
    const { areas = [] } = (await sensors.read({ ...report, rules, snapshot })) ?? {};
    return [...new Set(areas.map(({ state }) => state)), areas.reduce((sum, { stations }) => sum + stations, 0)];
  }
  assert.deepEqual(await read(), ['working', 6]);
  assert.deepEqual(await read({ connection: () => 'offline' }), ['working', 6]);
  assert.deepEqual(await read({ isQuarantined: () => true }), ['offline', 0]);
  assert.deepEqual(await read({}, 'no'), ['offline', 0]);
  nowMs = heardMs + 15_001;
  assert.deepEqual(await read(), ['offline', 0]);
});
