import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { SavedLimit } from '../../../contracts/api/limits.ts';
import { gatewaySyncReplySchema } from '../../../contracts/protocol/gateway.ts';
import { correctMetricUnit } from '../../../control/fleet/devices/correct-unit.ts';
import { writeSentLabels } from '../../../control/fleet/metrics/metric-labels.ts';
import { listConfiguredSeries } from '../../../control/fleet/metrics/metric-settings.ts';
import { loadRegistryRows, loadRegistryVersions } from '../../../services/worker/project/registry-source.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { ADMIN, resultOf } from '../../../testbed/registry/control.ts';
import { packOf } from '../../support/admitted-packs.ts';
import { runTelltale } from '../../support/command-line.ts';
import { GatewayClient, heardSensor } from '../../support/gateway-client.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';

const METRIC = '7783226f';
const TEXT = 'температура';

let api: RunningApi;
let token: string;
let gateway: GatewayClient;

before(async () => {
  api = await openApi();
  token = await api.signInAs({ handle: 'admin', role: 'admin' });
  gateway = await GatewayClient.enrol(api, 'hall');
});
after(() => api[Symbol.asyncDispose]());

const ask = async (method: string, path: string, body?: object) => await api.ask(method, path, { token, body });

async function adopt(sensor: string, site?: string): Promise<void> {
  await gateway.announce(heardSensor(sensor));
  const { body } = await ask('POST', '/v1/gateways/hall/adoptions', { sensor, site });
  assert.equal(body['device'], sensor);
}

/** Returns the device's labels as the gateway gets them back. */
async function report(device: string, labels: Record<string, string>) {
  const { status, body } = await gateway.sync({
    labels: Object.entries(labels).map(([metric, label]) => ({ device, metric, label })),
  });
  assert.equal(status, 200, JSON.stringify(body));
  return gatewaySyncReplySchema.parse(body).adopted?.find((each) => each.device === device)?.labels;
}

async function store(device: string, metric = METRIC): Promise<void> {
  const readings = [numberReading(metric, Date.now() * 1000, 14, 'Cel')];
  await createReadingsStore(api.stores.database).store([packOf({ device, readings })]);
}

const projectedLabels = async (device: string) =>
  (await loadRegistryRows(api.stores.database, '0')).devices.get(device)?.labels;

test('a gateway gets any text back unchanged, and people see a safe line', async () => {
  await adopt('odd');
  const sent = {
    control: '温\t度\n\u001b[2J',
    reversed: '\u202eтемп\u2066',
    surrogate: 'temp\ud83c',
    invisible: '\u200b\t',
    markup: '<b>"é"</b> $& \\',
    joined: 'دما\u200cسنج',
    long: `${'🌡'.repeat(60)} датчик2`,
  };
  assert.deepEqual(await report('odd', { ...sent, 'no name': TEXT }), sent);
  assert.deepEqual(await projectedLabels('odd'), {
    control: '温 度 [2J',
    reversed: 'темп',
    surrogate: 'temp',
    markup: sent.markup,
    joined: sent.joined,
    long: `${'🌡'.repeat(19)}…${'🌡'.repeat(6)} датчик2`,
  });
  const { version } = await loadRegistryVersions(api.stores.database);
  await report('odd', { ...sent, 'no name': TEXT });
  assert.equal((await loadRegistryVersions(api.stores.database)).version, version);
});

test('a gateway labels only its own devices, and cannot fill the table', async () => {
  await adopt('full');
  const other = await GatewayClient.enrol(api, 'yard');
  assert.equal((await other.sync({ labels: [{ device: 'full', metric: METRIC, label: TEXT }] })).status, 200);
  assert.equal(await projectedLabels('full'), undefined);
  for (const round of ['a', 'b', 'c'])
    await report('full', Object.fromEntries(Array.from({ length: 200 }, (_, index) => [`${round}${index}`, TEXT])));
  assert.equal((await projectedLabels('full'))?.['c0'], undefined);
});

test("the first text stays, a person's label wins, and removing that brings the text back", async () => {
  await adopt('fridge');
  await report('fridge', { [METRIC]: TEXT });
  await store('fridge');
  const assertLabel = async (label: string) => {
    const stored = await listConfiguredSeries(api.stores.database, ['fridge']);
    assert.equal(stored.find(({ name }) => name === METRIC)?.label, label);
    assert.deepEqual(await projectedLabels('fridge'), { [METRIC]: label });
  };
  const setLabel = async (label: string | null) =>
    (await ask('PATCH', `/v1/devices/fridge/metrics/${METRIC}`, { label })).body['label'];
  await setLabel('Top shelf');
  assert.deepEqual(await report('fridge', { [METRIC]: 'другое' }), { [METRIC]: 'другое' });
  await assertLabel('Top shelf');
  assert.equal(await setLabel(null), TEXT);
  await assertLabel(TEXT);
  resultOf(await correctMetricUnit(api.stores, ADMIN, 'fridge', METRIC, 'K'));
  await assertLabel(TEXT);
});

test('an adoption labels the values that keep their names', async () => {
  await adopt('mapped');
  const valueOf = (metric: string, field: string) => ({ metric, field, label: field, value: 1, unit: null });
  const values = [valueOf(METRIC, TEXT), valueOf('0a1b2c3d', '湿度'), valueOf('4e5f6a7b', '电压')];
  const { database } = api.stores;
  const { version } = await loadRegistryVersions(database);
  await writeSentLabels(database, 'mapped', values, { [TEXT]: [METRIC, 'Cel'], 湿度: ['humidity', '%RH'] }, version);
  assert.deepEqual(await projectedLabels('mapped'), { [METRIC]: TEXT, '4e5f6a7b': '电压' });
});

const headlineOf = async (limit: object) =>
  ((await ask('PUT', '/v1/limits', { unit: 'Cel', ...limit })).body as SavedLimit).limit.headline;

test('a title has the sent label before the first reading, and follows the side of its limit', async () => {
  const metric = '1a2b3c4d';
  await adopt('cellar');
  const target = { metric, device: 'cellar' };
  assert.equal(await headlineOf({ ...target, above: 8 }), '1a2b3c4d too high');
  await report('cellar', { [metric]: '温度' });
  assert.equal(await headlineOf({ ...target, above: 8 }), '温度 too high');
  await store('cellar', metric);
  assert.equal((await ask('PATCH', `/v1/devices/cellar/metrics/${metric}`, { label: 'Wine' })).status, 200);
  assert.equal(await headlineOf({ ...target, below: 2 }), '温度 too low');
  await headlineOf({ ...target, below: 2, headline: '温度 por debajo del límite' });
  assert.equal(await headlineOf({ ...target, below: 2, above: 8 }), '温度 fuera de rango');
  await headlineOf({ ...target, above: 8, headline: 'Cellar too high' });
  assert.equal(await headlineOf({ ...target, below: 2 }), 'Cellar too high');

  const typed = ['limits', 'set', '温度', '--above', '8'];
  const { stderr } = await runTelltale(typed, { DATABASE_URL: api.stores.databaseUrl });
  assert.match(stderr, /温度 is a label: give the metric's name, 1a2b3c4d/);
});

test("a title has the most common text of the limit's devices, and none if the name is readable", async () => {
  const metric = '5e6f7a8b';
  await ask('PUT', '/v1/sites/shop', { name: 'Shop' });
  for (const [device, text] of Object.entries({ left: 'тепло', middle: 'тепло', right: 'жара' })) {
    await adopt(device, 'Shop');
    await report(device, { [metric]: text, oven: 'печь' });
  }
  assert.equal(await headlineOf({ metric, site: 'shop', above: 8 }), 'тепло too high');
  assert.equal(await headlineOf({ metric, device: 'right', below: 2 }), 'жара too low');
  assert.equal(await headlineOf({ metric: 'oven', device: 'left', above: 300 }), 'Oven too high');
});

test("a worker projects devices and people's labels while the migration waits", async (t) => {
  await adopt('shelf');
  await store('shelf');
  await ask('PATCH', `/v1/devices/shelf/metrics/${METRIC}`, { label: 'Top shelf' });
  await api.stores.database.query('ALTER TABLE sent_labels RENAME TO pending');
  t.after(() => api.stores.database.query('ALTER TABLE pending RENAME TO sent_labels'));
  assert.deepEqual(await projectedLabels('shelf'), { [METRIC]: 'Top shelf' });
});
