import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRulesToApply } from '../../../cli/rules-file.ts';
import { APPLIANCE_PERIOD_S, Appliances } from '../../../firmware-sim/appliances/appliances.ts';
import { toSenmlRecords } from '../../../firmware-sim/envelope/encode-senml.ts';

const RULES = readRulesToApply('deploy/demo/rules.json').filter((rule) => rule.kind === 'threshold');

/** Runs the appliances, and returns the rules that their last readings have not recovered from, or exceed. */
function run(appliances: Appliances, seconds: number, limit: 'limit' | 'clear_limit'): readonly string[] {
  const packs = Array.from({ length: seconds / APPLIANCE_PERIOD_S }, () => appliances.measure(0)).at(-1)!;
  const beyond = RULES.filter((rule) => {
    const { metrics, readings } = packs.find(({ deviceId }) => rule.scope.devices?.includes(deviceId))!;
    const [, , value] = readings.find(([index]) => rule.scope.metrics.includes(metrics[index]!))!;
    return rule.when === 'above' ? value > rule[limit] : value < rule[limit];
  });
  return beyond.map(({ id }) => id);
}

test('left alone for an hour, the fridge and the tank stay within the limits of their rules', () => {
  const appliances = new Appliances();
  for (let seconds = 0; seconds < 3600; seconds += 10) assert.deepEqual(run(appliances, 10, 'clear_limit'), []);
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
