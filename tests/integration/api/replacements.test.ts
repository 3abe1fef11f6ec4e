import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { newSensorsSchema } from '../../../contracts/api/gateways.ts';
import { replacementCheckSchema } from '../../../contracts/api/replacements.ts';
import { gatewaySyncReplySchema, type HeardSensor } from '../../../contracts/protocol/gateway.ts';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { QueueEntry } from '../../../services/gateway/queue/entry.ts';
import { SignedDevice } from '../../../testbed/protocol/signed-device.ts';
import { rowPack } from '../../../testbed/readings/waveforms.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { saveDescriptions } from '../../../control/fleet/metrics/value-units.ts';
import { runTelltale } from '../../support/command-line.ts';
import { eventually } from '../../support/eventually.ts';
import { GatewayClient, HEALTHY_STATUS, heardSensor } from '../../support/gateway-client.ts';
import { openInProcessGateway } from '../../support/in-process-gateway.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { startRegistryWorker } from '../../support/registry-worker.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';

type Values = HeardSensor['values'];

const IN_CELSIUS = { temp: ['temperature', 'Cel'] };

let api: RunningApi;
let worker: AsyncDisposable;
let token: string;

before(async () => {
  api = await openApi();
  await api.stores.redis.xgroup('CREATE', redisKeys.requests, consumerGroups.executeRequests, '0', 'MKSTREAM');
  worker = startRegistryWorker(api.stores);
  token = await api.signInAs({ handle: 'admin', role: 'admin' });
  const watching = (metric: string) => thresholdRule({ id: metric.replace('_', '-'), scope: { metrics: [metric] } });
  await new Registry(api.stores.database).applyRules(['temperature', 'water_leak'].map(watching));
});
after(async () => {
  await worker[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

const ask = async (method: string, path: string, body?: object) => await api.ask(method, path, { token, body });
const adopt = async (gateway: string, body: object) => await ask('POST', `/v1/gateways/${gateway}/adoptions`, body);
const replace = async (device: string, body: object) => await ask('POST', `/v1/devices/${device}/replacements`, body);
const check = async (device: string, body: object = {}) =>
  replacementCheckSchema.parse((await ask('POST', `/v1/devices/${device}/replacements/checks`, body)).body);
const syncOf = async (gateway: GatewayClient) => gatewaySyncReplySchema.parse((await gateway.sync()).body);
const statesAt = async (gateway: string) =>
  newSensorsSchema
    .parse((await ask('GET', `/v1/new-sensors?gateway=${gateway}`)).body)
    .items.filter(({ source }) => source !== '')
    .map(({ sensor, state }) => `${sensor} ${state}`);

const guessed = (field: string, value: number) =>
  ({ metric: field, field, value, unit: 'Cel', stated_unit: 'Cel', unit_source: 'guess' }) as const;
const bare = (field: string, value: number | boolean) => ({ metric: field, field, value, unit: null });
const plain = (sensor: string, ...values: Values) => heardSensor(sensor, { source: 'flat-json', values });
const announced = (sensor: string, ...values: Values) => heardSensor(sensor, { values, suggested_names: {} });

/** A gateway and a device, both named `id`, with stored metrics by name and unit. */
async function setUp(id: string, metrics: Record<string, string | null>, fields?: object) {
  const gateway = await GatewayClient.enrol(api, id);
  await gateway.announce(plain(id, guessed('temp', 4)));
  assert.equal((await adopt(id, { sensor: id, fields })).status, 200);
  await gateway.registerKeys(new SignedDevice(id));
  await storeMetrics(id, metrics);
  return gateway;
}

async function storeMetrics(device: string, metrics: Record<string, string | null>): Promise<void> {
  await api.stores.database.query(
    `INSERT INTO metrics (device_id, metric_id, name, unit, is_number)
     SELECT $1, place, name, unit, unit IS NOT NULL FROM unnest($2::text[], $3::text[]) WITH ORDINALITY m (name, unit, place)`,
    [device, Object.keys(metrics), Object.values(metrics)],
  );
}

test('a replacement resets what belonged to the old sensor, which stays ignored on the next gateway', async () => {
  const gateway = await setUp('fridge', { temperature: 'Cel' }, { temp: ['temperature', 'degF'] });
  await api.stores.database.query(
    `UPDATE metrics SET stale_after_s = 9000, label = 'Milk', display_unit = 'K' WHERE device_id = 'fridge';
     UPDATE gateway_devices SET metric_origins = '{}' WHERE device_id = 'fridge';
     INSERT INTO calibrations VALUES (DEFAULT, 'fridge', 1, 0.5, '2025-01-10', 'C-1', '2026-01-10', now(), NULL, now(), 'ana')`,
  );
  const sensors = [plain('fridge', guessed('temp', 4)), plain('spare', guessed('temp', 20))];
  await gateway.announce(...sensors);
  const refused = await replace('fridge', {});
  assert.deepEqual([refused.status, refused.body['code']], [409, 'device-exists']);
  const { can_enrol: canEnrol, sensors: offered, values } = await check('fridge', { sensor: 'spare' });
  assert.deepEqual([canEnrol, offered?.map((each) => each.is_own)], [false, [false, true]]);
  const options = [{ field: 'temp', value: 20, unit: null }];
  const proposed = { metric: 'temperature', watched: true, field: 'temp', unit: 'Cel', unit_guessed: true, options };
  assert.deepEqual(values, [proposed]);

  const asked = await replace('fridge', { sensor: 'spare' });
  assert.match(
    String(asked.body['detail']),
    /^temp states no unit, and may be in Cel or, like the old sensor's, in degF/,
  );
  const { status, body } = await replace('fridge', { sensor: 'spare', fields: IN_CELSIUS });
  assert.deepEqual([status, body['fields']], [200, IN_CELSIUS]);
  const [adoption] = (await syncOf(gateway)).adopted ?? [];
  assert.deepEqual(
    [adoption?.sensor, adoption?.key_id, adoption?.stated_units, typeof adoption?.replaced_at],
    ['spare', null, { temperature: 'Cel' }, 'number'],
  );
  const { rows } = await api.stores.database.query(
    `SELECT m.stale_after_s, label, display_unit, metric_origins, c.replaced_at IS NOT NULL AS has_ended
     FROM metrics m JOIN gateway_devices USING (device_id) JOIN calibrations c USING (device_id) WHERE device_id = 'fridge'`,
  );
  assert.deepEqual(rows, [
    { stale_after_s: null, label: 'Milk', display_unit: 'K', metric_origins: null, has_ended: true },
  ]);
  assert.deepEqual(await statesAt('fridge'), ['fridge ignored']);

  const successor = await GatewayClient.enrol(api, 'kitchen');
  await ask('DELETE', '/v1/gateways/fridge');
  await successor.announce(...sensors);
  await adopt('kitchen', { sensor: 'spare', resume: true });
  assert.equal(
    (await syncOf(successor)).adopted?.[0]?.replaced_at,
    adoption?.replaced_at,
    'a new gateway is no replacement',
  );
  assert.deepEqual(await statesAt('kitchen'), ['fridge ignored']);
  await ask('POST', '/v1/gateways/kitchen/ignored-sensors', { sensors: ['fridge'], ignored: false });
  assert.deepEqual(await statesAt('kitchen'), ['fridge waiting']);
});

test('each kind of source gets a mapping that continues the obvious values, and mixes no others in', async () => {
  const stored = { temperature: 'Cel', water_leak: null, battery: '%', co2: '/' };
  const gateway = await setUp('cellar', stored, { TempC_SHT: ['temperature', 'Cel'] });
  const probe = (metric: string) => ({ metric, value: 5, unit: 'Cel' });
  const leak = { metric: 'moisture_2', value: false, unit: null };
  const cases: [HeardSensor, object][] = [
    [
      plain('a', guessed('temp', 5), bare('leak', false), bare('co2', 600), bare('battery', 90), bare('uptime', 7)),
      { temperature: 'temp Cel?', water_leak: 'leak', battery: 'battery %?', co2: 'co2 ppm?' },
    ],
    [
      { ...announced('b', probe('probe'), leak), suggested_names: { moisture_2: 'water_leak' } },
      { temperature: 'probe', water_leak: 'moisture_2' },
    ],
    [
      heardSensor('c', {
        source: 'chirpstack',
        values: [],
        fields: ['TempC_DS', 'TempC_SHT'].map((field) => ({ field, value: 5 })),
      }),
      { temperature: 'TempC_SHT Cel?' },
    ],
    [announced('d', probe('inside'), probe('outside'), { metric: 'battery', value: 3, unit: 'V' }), {}],
    [plain('e', bare('no_leak', true), bare('smoke', false), bare('battery', 3.1)), {}],
    [announced('f', probe('device_temperature')), {}],
    [plain('g', guessed('temp_setpoint', 4)), {}],
    [
      { ...plain('h', guessed('temp', 30)), not_understood: [{ field: 'temperature', code: 'no_value', reason: '' }] },
      {},
    ],
  ];
  await gateway.announce(...cases.map(([sensor]) => sensor));
  for (const [{ sensor }, expected] of cases) {
    const { values } = await check('cellar', { sensor });
    const matched = values?.flatMap(({ metric, field, unit, unit_guessed: isGuessed }) =>
      field === null ? [] : [[metric, `${field} ${unit ?? ''}${isGuessed ? '?' : ''}`.trim()]],
    );
    assert.deepEqual(Object.fromEntries(matched ?? []), expected, sensor);
  }

  const refusalOf = async (body: object) => String((await replace('cellar', { sensor: 'd', ...body })).body['detail']);
  const choice = { fields: { inside: ['temperature', null] }, without: ['water_leak'] };
  assert.match(
    await refusalOf({}),
    /watches temperature, but no field of d .* wait until .*\(by unit: inside, outside\).* watches water_leak/,
  );
  assert.match(await refusalOf({ ...choice, without: ['water_leak', 'typo'] }), /^typo cannot be left out/);
  assert.match(
    await refusalOf({ ...choice, fields: { battery: ['temperature', null] } }),
    /^temperature is stored in Cel/,
  );
  const { body } = await replace('cellar', { sensor: 'd', ...choice });
  assert.deepEqual(body['fields'], { inside: ['temperature', null], battery: ['battery_2', null] });

  const adopted = await adopt('cellar', { sensor: 'e', device: 'cellar', resume: true });
  assert.match(String(adopted.body['warnings']), /watches temperature, but no field of e/);
  assert.equal((await adopt('cellar', { sensor: 'd', device: 'second-life' })).status, 200);
});

test('new hardware under the same id loses the old mapping, and the values that it no longer sends', async () => {
  const gateway = await setUp('board', { temperature: 'Cel', water_leak: null }, { temp: ['temperature', 'degF'] });
  const misread = {
    metric: 'temperature',
    field: 'temp',
    value: -6.7,
    raw: 20,
    unit: 'Cel',
    unit_source: 'mapping',
  } as const;
  const sensors = [plain('board', misread, bare('water_leak', true))];
  const topics = [
    { topic: '/sensors/board', at: 1, payload: '', readings: [{ ...misread, sensor: 'board' }], dropped: [] },
  ];
  await gateway.sync({ inventory: { sensors, topics } });
  assert.match(
    String((await replace('board', { sensor: 'board', fields: IN_CELSIUS })).body['detail']),
    /^a limit or rule watches water_leak, but the last message of board did not have it/,
  );
  const { body } = await replace('board', { sensor: 'board', fields: IN_CELSIUS, without: ['water_leak'] });
  assert.match(String(body['warnings']), /last reported for board: .* replace it again/);
  const [adoption] = (await syncOf(gateway)).adopted ?? [];
  assert.deepEqual([adoption?.fields?.['temp'], adoption?.key_id], [['temperature', 'Cel'], null]);
  assert.deepEqual(await statesAt('board'), []);
});

test("a gateway sends a new sensor's values in its own unit, and no dead sensor's alarm, also after a restart", async () => {
  const client = await GatewayClient.enrol(api, 'pantry');
  const queued: QueueEntry[] = [];
  let gateway = openInProcessGateway(client, {}, (entry) => queued.push(entry));
  const send = (messages: Record<string, object>): void => {
    for (const [id, body] of Object.entries(messages)) gateway.send(`/sensors/${id}`, JSON.stringify(body));
  };
  const takeQueued = () =>
    queued
      .splice(0)
      .flatMap(({ device, series }) => series.map((each) => `${device} ${each.n} ${'v' in each && each.v}`))
      .sort();

  send({ chest: { temp: 41 }, basin: { water_leak: true }, tank: { water_leak: true } });
  await gateway.sync();
  await adopt('pantry', { sensor: 'chest', fields: { temp: ['temperature', 'degF'] } });
  for (const sensor of ['basin', 'tank']) await adopt('pantry', { sensor });
  await gateway.sync();
  const oldEntries = [...queued];
  assert.deepEqual(takeQueued(), ['basin water_leak true', 'chest temperature 5', 'tank water_leak true']);
  assert.deepEqual(gateway.restateAlarms('water_leak').sort(), ['basin', 'tank']);
  await storeMetrics('chest', { temperature: 'Cel' });
  for (const device of ['basin', 'tank']) await storeMetrics(device, { water_leak: null });

  send({ new1: { temp: 20 }, new2: { leak: false }, new3: { temperature: 4 } });
  await gateway.sync();
  await adopt('pantry', { sensor: 'new1', device: 'chest', resume: true });
  await replace('basin', { sensor: 'new2' });
  await adopt('pantry', { sensor: 'new3', device: 'tank', resume: true });
  const replacedUs = Date.now() * 1000;
  await gateway.sync();
  const isCurrent = ({ series }: QueueEntry) => series.every((each) => 't' in each && each.t >= replacedUs);
  assert.ok(queued.every(isCurrent), 'rules skip a reading that is dated before the replacement');
  assert.deepEqual(takeQueued(), ['basin water_leak false', 'chest temperature 20', 'tank temperature 4']);
  assert.deepEqual(gateway.restateAlarms('water_leak'), []);

  gateway = openInProcessGateway(client, gateway.save(), (entry) => queued.push(entry));
  for (const entry of oldEntries) gateway.deliver(entry);
  takeQueued();
  assert.deepEqual(gateway.restateAlarms('water_leak'), []);
  send({ chest: { temp: 32 }, basin: { water_leak: false }, new1: { temp: 21 }, new2: { leak: true } });
  assert.deepEqual(takeQueued(), ['basin water_leak true', 'chest temperature 21']);
  assert.deepEqual(gateway.restateAlarms('water_leak'), ['basin']);

  // A new board under the same id, in another unit.
  await gateway.sync();
  await replace('chest', { sensor: 'new1', fields: { temp: ['temperature', 'degF'] } });
  await gateway.sync();
  send({ new1: { temp: 32 } });
  assert.deepEqual(takeQueued(), ['chest temperature 0']);
  assert.doesNotMatch((await statesAt('pantry')).join(), /waiting/);
});

test("a number continues in the old sensor's unit if it fits that better than the guess", async () => {
  const gateway = await setUp('cooler', {});
  const pack = rowPack({
    device: 'cooler',
    timesUs: [Date.now() * 1000 - 60e6],
    metrics: { temperature: () => 3.3, power: () => 2200 },
  });
  await createReadingsStore(api.stores.database).store([{ ...pack, units: ['Cel', 'W'] }]);
  await api.stores.database.query(
    `UPDATE metrics SET display_unit = 'degF' WHERE device_id = 'cooler' AND name = 'temperature'`,
  );
  await gateway.announce(plain('same', guessed('temp', 38.2), bare('power_w', 4)));
  const unitsOf = async (sensor: string) => {
    const { values } = await check('cooler', { sensor });
    return ['temperature', 'power'].map((name) => values?.find(({ metric }) => metric === name)?.unit).join(' ');
  };
  const describe = (metric: string, unit: string) =>
    saveDescriptions(api.stores.database, [{ device: 'cooler', metric, unit, isStated: true }]);
  await describe('power', 'kW');
  assert.equal(await unitsOf('same'), 'Cel W', 'neither a display unit nor a number overrules the sensor');
  await describe('temperature', 'degF');
  const cases = [
    [38.2, 2.15, 'degF kW'],
    [70, 2150, 'degF W'],
    [21, 2150, 'Cel W'],
    [4, 1, 'Cel kW'],
  ] as const;
  await gateway.announce(
    ...cases.map(([temp, power], at) => plain(`s${at}`, guessed('temp', temp), bare('power', power))),
  );
  for (const [at, [, , expected]] of cases.entries()) assert.equal(await unitsOf(`s${at}`), expected);
  const { body } = await replace('cooler', { sensor: 's0' });
  assert.match(String(body['warnings']), /temp continues temperature in degF, which is a guess/);
});

test("a replacement questions the old sensor's words, and a meter's new unit asks for New meter", async () => {
  const fields = { status: ['water_leak', 'on=Leak,off=No Leak'], energy: ['energy', 'Wh'] };
  const gateway = await setUp('pit', { water_leak: null, energy: 'J' }, fields);
  const { body } = await adopt('pit', { sensor: 'pit', fields: { ...fields, energy: ['energy', 'kWh'] } });
  assert.match(
    String(body['warnings']),
    /^energy is a counter, .* "telltale metrics new-meter pit energy --at 2\S+Z"$/,
  );
  await gateway.announce(plain('other', bare('status', false)));
  const replaced = await replace('pit', { sensor: 'other', fields: { status: ['water_leak', null] } });
  assert.match(
    String(replaced.body['warnings']),
    /water_leak has no mapping for the words of status.* alarm may be lost/,
  );
});

test('a replacement warns that a mute silences the new hardware too, with a sensor or a token', async () => {
  await (await setUp('noisy', { temperature: 'Cel' })).announce(plain('calm', guessed('temp', 4)));
  await ask('POST', '/v1/devices', { id: 'signer' });
  const mutes = [{ until: new Date(Date.now() + 8 * 3600_000).toISOString() }];
  const scope = { devices: ['noisy', 'signer'], metrics: ['temperature'] };
  await new Registry(api.stores.database).applyRules([thresholdRule({ id: 'muted', scope, mutes })]);
  for (const { body } of [await replace('noisy', { sensor: 'calm' }), await replace('signer', {})])
    assert.match(String(body['warnings']), /is muted until .+, also for the new hardware/);
});

test('keeping a watched state as text warns that its rule cannot alert', async () => {
  await setUp('drain', { water_leak: null }, { status: ['water_leak', 'on=Leak,off=Dry'] });
  const { body } = await adopt('drain', { sensor: 'drain', fields: { status: ['water_leak', 'text'] } });
  assert.match(
    String(body['warnings']),
    /water_leak is now kept as text, so these rules cannot alert on it: water-leak/,
  );
});

test('the new sensor may be at another gateway, and the same sensor only moves there', async () => {
  const first = await setUp('shed', { temperature: 'Cel' }, { temp: ['temperature', 'degF'] });
  await first.announce(plain('shed'), plain('neighbour'), plain('twin', guessed('temp', 5)));
  await adopt('shed', { sensor: 'neighbour' });
  const second = await GatewayClient.enrol(api, 'barn');
  await second.announce(heardSensor('shed', { source: 'rtl_433' }), plain('twin', guessed('temp', 5)));
  assert.match(String((await replace('shed', { sensor: 'twin' })).body['detail']), /^gateway is needed.* barn, shed/);
  assert.equal((await replace('shed', { sensor: 'neighbour' })).status, 404);

  const { revision } = await syncOf(first);
  await replace('shed', { sensor: 'shed', gateway: 'barn' });
  const [moved] = (await syncOf(second)).adopted ?? [];
  assert.deepEqual([moved?.fields, moved?.replaced_at], [{ temp: ['temperature', 'degF'] }, null]);
  const { adopted } = gatewaySyncReplySchema.parse((await first.sync({ revision })).body);
  assert.deepEqual(
    adopted?.map(({ device }) => device),
    ['neighbour'],
  );
  await replace('shed', { sensor: 'twin', gateway: 'shed', fields: IN_CELSIUS });
  assert.deepEqual([(await syncOf(second)).adopted, await statesAt('barn')], [[], ['shed ignored', 'twin waiting']]);
});

test('a plain sender of the same name at another gateway is new hardware, and a value without a unit is questioned', async () => {
  await setUp('silo', { temperature: 'Cel', battery: null }, { temp: ['temperature', 'degF'] });
  await new Registry(api.stores.database).applyRules([
    thresholdRule({ id: 'silo', scope: { devices: ['silo'], metrics: ['battery'] } }),
  ]);
  await (await GatewayClient.enrol(api, 'yard')).announce(plain('silo', guessed('temp', 20), bare('battery', 3.1)));
  const { body } = await replace('silo', { sensor: 'silo', gateway: 'yard', fields: IN_CELSIUS });
  assert.deepEqual(body['fields'], { temp: ['temperature', 'Cel'] });
  assert.match(String(body['warnings']), /battery is stored without a unit, and its new value 3.1 seems to be in V/);
});

test("a sensor replaces a device that enrolled itself, but not at the request of a site's operator", async () => {
  await ask('PUT', '/v1/sites/loft', { name: 'Loft' });
  await ask('POST', '/v1/devices', { id: 'pico', name: 'Pico', site: 'Loft', owner: 'ana' });
  await replace('pico', {});
  const gateway = await GatewayClient.enrol(api, 'loft');
  await gateway.announce(heardSensor('bought', { name: 'Bought' }));
  const local = { token: await api.signInAs({ handle: 'local', role: 'operator', zones: ['loft'] }) };
  const path = '/v1/devices/pico/replacements';
  assert.deepEqual((await api.ask('POST', `${path}/checks`, { ...local, body: {} })).body, {
    can_enrol: true,
    sensors: null,
  });
  for (const each of [path, `${path}/checks`])
    assert.equal((await api.ask('POST', each, { ...local, body: { sensor: 'bought' } })).status, 403);

  assert.equal((await replace('pico', { sensor: 'bought' })).status, 200);
  await ask('PUT', '/v1/gateways/loft/trust', { accept_unauthenticated_inputs: true });
  const { body } = await ask('GET', '/v1/devices/pico');
  assert.deepEqual([body['name'], body['site'], body['owner'], body['gateway']], ['Pico', 'Loft', 'ana', 'loft']);
  const unused = await api.stores.database.query(
    `SELECT FROM enrolment_tokens WHERE device_id = 'pico' AND expires_at > now()`,
  );
  assert.equal(unused.rowCount, 0);
});

test("a gateway of 0.7.0 restates no replaced sensor's alarm, and gets no mapping that it would misread", async () => {
  const gateway = await setUp('sink', {});
  const status = { ...HEALTHY_STATUS, version: '0.7.0' };
  const restates = async () =>
    'water_leak' in (gatewaySyncReplySchema.parse((await gateway.sync({ status })).body).rule_revisions ?? {});
  const pack = rowPack({ device: 'sink', timesUs: [Date.now() * 1000 - 60e6], metrics: { water_leak: () => 1 } });
  await createReadingsStore(api.stores.database).store([{ ...pack, units: [null], value: [true] }]);
  await gateway.announce(plain('dry', bare('leak', false)));
  await eventually(async () => assert.equal(await restates(), true));
  for (const unit of ['text', 'on=a,off=b,ignore=c']) {
    const choice = { sensor: 'dry', fields: { state: ['state', unit] } };
    for (const { body } of [await adopt('sink', choice), await replace('sink', choice)])
      assert.match(String(body['detail']), /a gateway of 0\.7\.0 misreads: upgrade/);
  }
  await replace('sink', { sensor: 'dry' });
  assert.equal(await restates(), false);
});

test('the command line replaces a sensor with the fields that it is given', async () => {
  const gateway = await setUp('freezer', { temperature: 'Cel', water_leak: null });
  await gateway.announce(plain('esp', bare('t1', 0), bare('t2', 70)));
  const settings = { REDIS_URL: api.stores.server.url, DATABASE_URL: api.stores.databaseUrl };
  const run = async (line: string) =>
    (await runTelltale(`devices replace freezer ${line}`.split(' '), settings)).stderr;
  assert.match(await run('--without water_leak'), /--sensor is needed/);
  assert.match(
    await run('--sensor esp --field t1=temperature:degF'),
    /watches water_leak.*leave it out.*--field.*--without/,
  );
  assert.match(
    await run('--sensor esp --field t1=temperature:degF --without water_leak'),
    /freezer now has the sensor esp, t1=temperature:degF\nwarning: water_leak gets no more readings/,
  );
});
