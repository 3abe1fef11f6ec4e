import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRulesToApply } from '../../../cli/rules-file.ts';
import { DEMO_SENSOR_IDS } from '../../../core/demo/demo-sensors.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../core/time/units.ts';
import { APPLIANCE_PERIOD_S, Appliances } from '../../../firmware-sim/appliances/appliances.ts';
import { toSenmlRecords } from '../../../firmware-sim/envelope/encode-senml.ts';
import type { Pack } from '../../../firmware-sim/pack.ts';

const RULES = readRulesToApply('deploy/demo/rules.json').filter((rule) => rule.kind === 'threshold');

const NOW_MS = Date.UTC(2026, 5, 1);

/** The rules without a long delay that a reading has not recovered from, or exceeds. */
function findBeyond(packs: readonly Pack[], limit: 'limit' | 'clear_limit'): readonly string[] {
  const beyond = RULES.filter((rule) => {
    const values = packs
      .filter(({ deviceId }) => rule.scope.devices?.includes(deviceId))
      .flatMap(({ metrics, readings }) => readings.filter(([index]) => rule.scope.metrics.includes(metrics[index]!)))
      .map(([, , value]) => value);
    const isBeyond = (value: number) =>
      (rule.when === 'above' ? value > rule[limit] : value < rule[limit]) ||
      value < (rule.or_below?.[limit] ?? -Infinity);
    return rule.duration_s < 60 && values.some(isBeyond);
  });
  return beyond.map(({ id }) => id);
}

/** Runs the appliances, and judges their last readings. */
function run(appliances: Appliances, seconds: number, limit: 'limit' | 'clear_limit'): readonly string[] {
  const periods = Array.from({ length: seconds / APPLIANCE_PERIOD_S }, () => appliances.measure(NOW_MS));
  return findBeyond(periods.at(-1)!, limit);
}

test('left alone, every sensor reports, and stays within its limits at any time of the month', () => {
  const appliances = new Appliances();
  const packs = Array.from({ length: 6000 }, (_, index) => appliances.measure(NOW_MS + index * 7 * MINUTE_MS)).flat();
  assert.deepEqual(findBeyond(packs, 'clear_limit'), []);
  assert.deepEqual([...new Set(packs.slice(-30).map(({ deviceId }) => deviceId))].sort(), DEMO_SENSOR_IDS);
});

test('the history has a day with four incidents, and after a restart only the time since the last reading', () => {
  const upload = (sinceMs: number) => {
    const packs = new Appliances(sinceMs).measure(NOW_MS);
    const oldestMs = Math.min(...packs.map(({ readings }) => readings[0]![1] / 1000));
    return [NOW_MS - oldestMs, findBeyond(packs, 'limit')];
  };
  const incidents = ['demo-tank-low', 'demo-server-room-warm', 'demo-freezer-warm', 'demo-basement-leak'];
  assert.deepEqual(upload(0), [DAY_MS - 10 * MINUTE_MS, incidents]);
  assert.deepEqual(upload(NOW_MS - 3.5 * HOUR_MS), [3.5 * HOUR_MS - 10 * MINUTE_MS, []]);
  assert.deepEqual(upload(NOW_MS - MINUTE_MS), [0, []]);
});

test('anywhere in its cycle, an opened fridge is too warm within 20 s, and has recovered after 70 s', () => {
  for (let waitS = 10; waitS < 200; waitS += 10) {
    const appliances = new Appliances();
    run(appliances, waitS, 'limit');
    appliances.fridge.openDoor();
    assert.deepEqual(run(appliances, 20, 'limit'), ['demo-fridge-door', 'demo-fridge-warm']);
    assert.deepEqual(run(appliances, 50, 'clear_limit'), []);
  }
});

test('the door is sent as a boolean without a unit', () => {
  const [temperature, door] = toSenmlRecords(new Appliances().measure(0)[0]!);
  assert.deepEqual(temperature, { bn: 'demo-51-fridge:', bt: 0, n: 'temperature', v: 4, u: 'Cel' });
  assert.deepEqual(door, { n: 'door', vb: false });
});
