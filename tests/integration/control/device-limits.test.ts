import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadActiveRules } from '../../../control/alerting/rules/active-rules.ts';
import { deleteRule } from '../../../control/alerting/rules/delete-rule.ts';
import { checkDeviceLimits, listDeviceLimits, setDeviceLimits } from '../../../control/alerting/rules/device-limits.ts';
import { parseRuleInput } from '../../../control/alerting/rules/parse-rules.ts';
import { TEMPERATURE_RANGES, temperatureRangeRule } from '../../../core/detection/rules/rule-templates.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { ADMIN, actorWith, refusalOf, resultOf, valueOf } from '../../../testbed/registry/control.ts';
import { readTransitions } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

const { fridge, freezer } = TEMPERATURE_RANGES;
const coldChain = (changes: object = {}) => valueOf(parseRuleInput({ ...temperatureRangeRule(fridge), ...changes }));
const pack = (device: string, values: Record<string, number>, minutesAgo = 0) => ({
  device,
  readings: Object.entries(values).map(([metric, value]) => ({
    ...numberReading(metric, (Date.now() - minutesAgo * 60_000) * 1000, value),
    unit: metric === 'humidity' ? '%RH' : 'Cel',
  })),
});

async function set(
  stores: WorkerStores,
  device: string,
  range: typeof fridge | typeof freezer | null,
  metric = 'temperature',
  atOnce?: boolean,
) {
  const { changes } = resultOf(await setDeviceLimits(stores, ADMIN, device, { metric, range, at_once: atOnce }));
  return changes.map(({ change, rule }) => `${change} ${rule}`);
}

test('a freezer overrides the rule for all thermometers, which still alerts for the fridges', async () => {
  await using stores = await openWorkerStores();
  const region = await ObservedRegion.open(stores, [coldChain()]);
  const input = { metric: 'temperature', range: freezer, language: 'en' } as const;
  const { changes } = valueOf(await checkDeviceLimits(stores, ADMIN, 'north-1', input));
  const expected = ['created limit-temperature-north-1'];
  assert.deepEqual(
    changes.map(({ change, rule }) => `${change} ${rule}`),
    expected,
  );
  assert.deepEqual(await set(stores, 'north-1', freezer), expected);
  assert.deepEqual(await set(stores, 'north-1', freezer), []);
  assert.deepEqual(await set(stores, 'nowhere-1', freezer, 'probe'), ['created limit-probe-nowhere-1']);
  await region.project();
  for (const minutesAgo of [11, 0]) {
    await region.send(
      pack('north-1', { temperature: -19.5 }, minutesAgo),
      pack('south-1', { temperature: 9 }, minutesAgo),
      pack('nowhere-1', { probe: -10 }, minutesAgo),
    );
  }
  const raised = (await readTransitions(stores.redis))
    .map(({ transition }) => transition)
    .filter(({ kind }) => kind === 'raised');
  assert.deepEqual(raised.map(({ subject }) => subject).sort(), ['nowhere-1', 'south-1']);
});

test('a tagged sensor that has not sent a temperature yet stays on the rule that another device overrides', async () => {
  await using stores = await openWorkerStores();
  const region = await ObservedRegion.open(stores, [
    coldChain({ scope: { metrics: ['temperature'], tags: ['cold'] } }),
  ]);
  for (const device of ['north-1', 'south-1'])
    await new Registry(stores.database).describeDevice(device, { tags: ['cold'] });
  await region.send(pack('south-1', { humidity: 40 }));
  await set(stores, 'north-1', freezer);
  await region.send(pack('south-1', { temperature: 4 }));
  const { items } = valueOf(await listDeviceLimits(stores, ADMIN, 'south-1'));
  assert.deepEqual(items.find(({ metric }) => metric === 'temperature')?.band, fridge);
});

test('each change leaves exactly one range, keeps the delay, and changes no other rule', async () => {
  await using stores = await openWorkerStores();
  const single = (id: string, when: string, limit: number) =>
    thresholdRule({ id, scope: { metrics: ['temperature'] }, status: 'Actual', when, limit, clear_limit: limit });
  const listed = coldChain({ scope: { metrics: ['temperature'], devices: ['north-1', 'south-1'] }, duration_s: 20 });
  const region = await ObservedRegion.open(stores, [
    single('fire', 'above', 60),
    single('too-cold', 'below', 2),
    listed,
  ]);
  await region.send(pack('north-1', { temperature: 4 }), pack('south-1', { temperature: 4 }));
  const before = await loadActiveRules(stores.database);
  const own = 'limit-temperature-north-1';
  const present = async (device = 'north-1') => valueOf(await listDeviceLimits(stores, ADMIN, device)).items[0];
  assert.deepEqual(await set(stores, 'north-1', freezer), [`created ${own}`]);
  assert.deepEqual([(await present())?.band, (await present())?.limit?.duration_s], [freezer, 20]);
  assert.deepEqual(await set(stores, 'north-1', null), [`joined ${own}`]);
  assert.deepEqual((await present())?.band, { min: null, max: 60 });
  assert.deepEqual(await set(stores, 'north-1', freezer), [`joined ${own}`]);
  assert.deepEqual((await present())?.band, freezer);
  assert.deepEqual([(await present('south-1'))?.band, (await present('south-1'))?.limit?.rule], [fridge, listed.id]);
  assert.deepEqual(
    (await loadActiveRules(stores.database)).filter(({ id }) => id !== own),
    before,
  );

  const deleted = deleteRule(stores, ADMIN, 'too-cold');
  await eventually(async () => {
    await region.project();
    assert.deepEqual((await present())?.limit?.overrides, [listed.id]);
  });
  resultOf(await deleted);
});

test('a limit alerts at once or after ten minutes', async () => {
  await using stores = await openWorkerStores();
  const region = await ObservedRegion.open(stores, []);
  await set(stores, 'north-1', fridge, 'temperature', true);
  await set(stores, 'south-1', fridge, 'temperature', false);
  await region.project();
  await region.send(pack('north-1', { temperature: 9 }), pack('south-1', { temperature: 9 }));
  const alerted = (await readTransitions(stores.redis)).map(({ transition }) => transition.subject);
  assert.deepEqual(alerted, ['north-1']);
  const present = async () => valueOf(await listDeviceLimits(stores, ADMIN, 'north-1')).items[0];
  assert.equal((await present())?.at_once, true);
  await set(stores, 'north-1', fridge, 'temperature', false);
  assert.equal((await present())?.limit?.duration_s, 600);
});

test('limits are refused without any change if they would not work, or would affect other zones or probes', async () => {
  await using stores = await openWorkerStores();
  const region = await ObservedRegion.open(stores, [coldChain({ scope: { metrics: ['temperature', 'probe'] } })]);
  await region.send(pack('north-1', { temperature: 4, humidity: 40 }), pack('south-1', { temperature: 4, probe: 4 }));
  const before = await loadActiveRules(stores.database);
  const refusal = async (device: string, metric: string, actor = ADMIN) =>
    refusalOf(await setDeviceLimits(stores, actor, device, { metric, range: freezer })).detail;
  assert.match(await refusal('north-1', 'humidity'), /must be a temperature/);
  assert.match(await refusal('north-1', 'temp'), /must be a temperature/);
  assert.match(await refusal('south-1', 'probe'), /shares the rule temperature-range with temperature/);
  const northern = actorWith({ role: 'operator', zones: ['north'] });
  assert.match(await refusal('north-1', 'temperature', northern), /not limited to your zones/);
  assert.deepEqual(await loadActiveRules(stores.database), before);
});
