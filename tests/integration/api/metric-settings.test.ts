import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { latestReadingsSchema } from '../../../contracts/api/latest-readings.ts';
import type { MetricChange } from '../../../contracts/api/metrics.ts';
import { sensorTilesSchema } from '../../../contracts/api/overview.ts';
import { recordCalibration } from '../../../control/fleet/calibrations/record-calibration.ts';
import { correctMetricUnit } from '../../../control/fleet/devices/correct-unit.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../core/time/units.ts';
import { readDevices } from '../../../platform/redis/read-projection.ts';
import { metricName, numberReading } from '../../../testbed/readings/packs.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { openApi, type AskedApi } from '../../support/asked-api.ts';
import { runTelltale } from '../../support/command-line.ts';
import { ObservedRegion } from '../../support/observed-region.ts';

const START_MS = Math.floor(Date.now() / HOUR_MS) * HOUR_MS - HOUR_MS;
const RULE = thresholdRule({ id: 'damp', scope: { metrics: ['humidty'] }, limit: 90, clear_limit: 90 });

let api: AskedApi;
let region: ObservedRegion;
let token: string;

const humidity = (name: string, atMs: number, value: number) => numberReading(name, atMs * 1000, value, '%RH');
const state = (name: string, atMs: number, value: boolean | string) => ({
  metric: metricName(name),
  timeUs: atMs * 1000,
  value,
});
const get = async (path: string): Promise<unknown> => (await api.ask({ path, token })).body;
const patch = (device: string, metric: string, body: MetricChange) =>
  api.ask({ method: 'PATCH', path: `/v1/devices/${device}/metrics/${metric}`, token, body });
const change = async (device: string, metric: string, body: MetricChange) =>
  devicesApi.changeMetric.reply.parse((await patch(device, metric, body)).body);
const loadDevice = async (id: string) => devicesApi.get.reply.parse(await get(`/v1/devices/${id}`));
const listLatest = async (id: string) =>
  latestReadingsSchema.parse(await get(`/v1/readings/latest?device=${id}`)).items;
const tileMetrics = async (device: string) =>
  sensorTilesSchema.parse(await get('/v1/overview/sensors?corrected=true')).items.find(({ id }) => id === device)
    ?.metrics ?? [];

async function loadCharts(device: string, lengthMs: number, query = 'corrected=true') {
  const toMs = Date.now() + MINUTE_MS;
  const range = `from=${new Date(toMs - lengthMs).toISOString()}&to=${new Date(toMs).toISOString()}`;
  const { series } = devicesApi.getReadings.reply.parse(await get(`/v1/devices/${device}/readings?${range}&${query}`));
  return Object.fromEntries(series.map((each) => [each.metric, each]));
}

before(async () => {
  api = await openApi();
  token = await api.grant({ role: 'operator', zones: null });
  region = await ObservedRegion.open(api.stores, [RULE]);
  for (const device of ['north-1', 'south-1', 'nowhere-1']) {
    const readings = [
      humidity('humidty', START_MS, 60),
      humidity('humidity', START_MS + 1000, 80),
      humidity('humidity', START_MS + 2000, 82),
      humidity('damp', START_MS, 50),
      { ...numberReading('tilt', START_MS * 1000, 1), unit: undefined },
      state('dor', START_MS, true),
      state('door', START_MS + 1000, false),
      state('note', START_MS, 'new'),
    ];
    await region.send({ device, readings });
  }
});
after(async () => await api[Symbol.asyncDispose]());

test('a label and hiding accompany the name, and survive a unit correction', async () => {
  await change('south-1', 'tilt', { label: '<b>Lid</b>' });
  await change('south-1', 'tilt', { hidden: true });
  const shown = [
    (await loadDevice('south-1')).metrics.find(({ name }) => name === 'tilt'),
    (await listLatest('south-1')).find(({ metric }) => metric === 'tilt'),
    (await loadCharts('south-1', 3 * HOUR_MS))['tilt'],
  ];
  for (const each of shown) assert.deepEqual([each?.label, each?.hidden], ['<b>Lid</b>', true]);
  await region.project();
  const projected = (await readDevices(api.stores.redis, ['south-1'])).get('south-1');
  assert.equal(projected?.labels?.get('tilt'), '<b>Lid</b>', 'messages take the label from the projection');
  valueOf(await correctMetricUnit(api.stores, ADMIN, 'south-1', 'tilt', 'rad'));
  const labelled = (await loadDevice('south-1')).metrics.filter(({ label }) => label !== undefined);
  assert.deepEqual(
    labelled.map(({ name, hidden }) => [name, hidden]),
    [['tilt', true]],
  );
});

test('a hidden metric leaves its tile, unless it is outside its limits', async () => {
  await change('south-1', 'humidty', { hidden: true, label: 'Cellar' });
  assert.ok((await tileMetrics('south-1')).every(({ name }) => name !== 'humidty'));
  await region.send({ device: 'south-1', readings: [humidity('humidty', Date.now(), 95)] });
  const [first] = await tileMetrics('south-1');
  assert.deepEqual([first?.name, first?.label, first?.hidden], ['humidty', 'Cellar', true]);
  await region.send({ device: 'south-1', readings: [humidity('humidty', Date.now() + 1, 60)] });
});

test('a merge adds the readings so far to the charts of its target, and can be undone', async () => {
  const merged = await change('north-1', 'humidty', { merged_into: 'humidity' });
  assert.deepEqual(merged.watched_by, ['damp']);
  assert.match(merged.warnings.join(), /the rule damp watches humidty/);
  const raw = await loadCharts('north-1', 3 * HOUR_MS);
  assert.deepEqual([raw['humidity']?.mean, raw['humidty']], [[60, 80, 82], undefined]);
  for (const lengthMs of [DAY_MS, 7 * DAY_MS]) {
    const { min, max, mean } = (await loadCharts('north-1', lengthMs))['humidity'] ?? {};
    assert.deepEqual([min, max, mean], [[60], [82], [74]]);
  }
  const stored = await loadCharts('north-1', 3 * HOUR_MS, 'corrected=false');
  assert.deepEqual([stored['humidity']?.mean, stored['humidty']?.mean], [[80, 82], [60]]);
  const history = (await tileMetrics('north-1')).find(({ name }) => name === 'humidity')?.history;
  assert.deepEqual(history?.min.filter(Boolean), [60]);
  const device = await loadDevice('north-1');
  assert.ok(device.metrics.every(({ name }) => name !== 'humidty'));
  assert.ok((await listLatest('north-1')).every(({ metric }) => metric !== 'humidty'));
  assert.deepEqual(device.merges, [{ metric: 'humidty', merged_into: 'humidity', merged_at: merged.merged_at }]);

  await region.send({ device: 'north-1', readings: [humidity('humidty', Date.parse(merged.merged_at ?? ''), 10)] });
  assert.ok((await loadDevice('north-1')).metrics.some(({ name }) => name === 'humidty'));
  assert.deepEqual((await loadCharts('north-1', 3 * HOUR_MS))['humidity']?.mean, [60, 80, 82]);

  await change('north-1', 'humidty', { merged_into: null });
  assert.deepEqual((await loadCharts('north-1', 3 * HOUR_MS))['humidity']?.mean, [80, 82]);
  assert.equal((await loadDevice('north-1')).merges, undefined);
});

test('the deleted readings of a merged metric stay out of its target', async () => {
  await region.send({ device: 'south-1', readings: [humidity('damp', START_MS + MINUTE_MS, 999)] });
  await change('south-1', 'damp', { merged_into: 'humidity' });
  const at = new Date(START_MS + MINUTE_MS).toISOString();
  const body = { metric: 'damp', from: at, to: at, reason: 'Test' };
  const admin = await api.grant({ role: 'admin', zones: null });
  await api.ask({ method: 'POST', path: '/v1/devices/south-1/voids', token: admin, body });
  for (const lengthMs of [3 * HOUR_MS, DAY_MS, 7 * DAY_MS]) {
    const { min, max } = (await loadCharts('south-1', lengthMs))['humidity'] ?? {};
    assert.deepEqual([min?.at(0), max?.at(-1)], [50, 82]);
  }
  const history = (await tileMetrics('south-1')).find(({ name }) => name === 'humidity')?.history;
  assert.deepEqual([history?.min.filter(Boolean), history?.max.filter(Boolean)], [[50], [82]]);
});

test('on/off values can be merged', async () => {
  await change('north-1', 'dor', { merged_into: 'door' });
  assert.deepEqual((await loadCharts('north-1', DAY_MS))['door']?.mean, [1, 0]);
  assert.deepEqual((await loadCharts('north-1', 2 * MINUTE_MS))['door']?.boolean, { initial: 0 });
});

test('a merge is refused for another unit or type, a calibrated source, a second sensor and a chain', async () => {
  const calibration = { offset: 1, calibrated_on: '2025-01-10', certificate: 'C-1', due_on: '2099-01-10' };
  valueOf(await recordCalibration(api.stores, ADMIN, 'nowhere-1', { metric: 'damp', ...calibration }));
  const assertRefused = async (metric: string, target: string, reason: RegExp) => {
    const { status, body } = await patch('nowhere-1', metric, { merged_into: target, label: 'Lost' });
    assert.equal(status, 422);
    assert.match(JSON.stringify(body), reason);
  };
  await assertRefused('humidty', 'humidty', /another metric of nowhere-1: choose one of/);
  await assertRefused('humidty', 'tilt', /humidty is in %RH, but tilt has no unit/);
  await assertRefused('tilt', 'door', /same type/);
  await assertRefused('note', 'door', /same type/);
  await assertRefused('damp', 'humidity', /damp has a calibration/);
  await assertRefused('humidty', 'damp', /has readings at the same times/);
  await change('nowhere-1', 'humidty', { merged_into: 'humidity' });
  await assertRefused('humidity', 'humidty', /which is merged into humidity/);
  await assertRefused('humidity', 'damp', /because humidty is merged into humidity/);
  assert.ok((await loadDevice('nowhere-1')).metrics.every(({ label }) => label === undefined));
});

test('the command sets and clears a label, and names the option that it refuses', async () => {
  const set = (...args: string[]) =>
    runTelltale(['metrics', 'set', 'north-1', 'tilt', ...args], { DATABASE_URL: api.stores.databaseUrl });
  assert.match((await set('--label', 'Lid', '--hide')).stderr, /has the label "Lid", is not merged, and is hidden/);
  assert.match((await set('--label', '', '--show')).stderr, /has no label, is not merged, and is not hidden/);
  assert.match((await set('--label', 'damp')).stderr, /--label is how the metric damp is shown/);
  assert.match((await set('--merge-into', 'damp')).stderr, /--merge-into must have the same unit/);
});

test('a rollback warns that it drops labels and merges', async () => {
  const settings = { DATABASE_URL: api.stores.databaseUrl, REDIS_URL: api.stores.server.url };
  const { stdout, stderr } = await runTelltale(['migrate', '--to', '0.6.0', '--dry-run'], settings);
  assert.match(stdout + stderr, /drops the labels and merges of metrics/);
});
