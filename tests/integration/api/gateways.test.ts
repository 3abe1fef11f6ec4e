import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { gatewayDetailsSchema, newSensorsSchema } from '../../../contracts/api/gateways.ts';
import { gatewaySyncReplySchema } from '../../../contracts/protocol/gateway.ts';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseApiKeyRecord, parseDeviceRecord } from '../../../contracts/redis/registry.ts';
import { listCalibrations } from '../../../control/fleet/calibrations/list-calibrations.ts';
import { updateDevice } from '../../../control/fleet/devices/change-device.ts';
import { independentVoters } from '../../../core/detection/quorum/trigger.ts';
import { runTelltale } from '../../support/command-line.ts';
import { eventually } from '../../support/eventually.ts';
import { GatewayClient, HEALTHY_STATUS, heardSensor } from '../../support/gateway-client.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { startRegistryWorker } from '../../support/registry-worker.ts';
import { openApi, operator, type RunningApi } from '../../support/running-api.ts';
import { rowPack } from '../../../testbed/readings/waveforms.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { SignedDevice } from '../../../testbed/protocol/signed-device.ts';

let api: RunningApi;
let worker: AsyncDisposable;
let token: string;

before(async () => {
  api = await openApi({ TELLTALE_API_INGEST_URL: 'http://ingest:9090' });
  await api.stores.redis.xgroup('CREATE', redisKeys.requests, consumerGroups.executeRequests, '0', 'MKSTREAM');
  worker = startRegistryWorker(api.stores);
  token = await api.signInAs({ handle: 'admin', role: 'admin' });
});
after(async () => {
  await worker[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

const ask = async (method: string, path: string, body?: object) => await api.ask(method, path, { token, body });
const adopt = async (gateway: string, body: object) => await ask('POST', `/v1/gateways/${gateway}/adoptions`, body);
const adoptionsOf = async (gateway: GatewayClient) => gatewaySyncReplySchema.parse((await gateway.sync()).body).adopted;
const projected = async (id: string) => parseDeviceRecord((await api.stores.redis.hget(redisKeys.devices, id)) ?? '');

/** A gateway with adopted sensors whose keys are registered. */
async function setUp(id: string, ...sensors: string[]) {
  const gateway = await GatewayClient.enrol(api, id);
  await gateway.announce(...sensors.map((sensor) => heardSensor(sensor)));
  for (const sensor of sensors) assert.equal((await adopt(id, { sensor })).status, 200);
  const devices = sensors.map((sensor) => new SignedDevice(sensor));
  assert.deepEqual((await gateway.registerKeys(...devices)).body, { rejected: [] });
  return { gateway, devices };
}

test('a token enrols one gateway, which can repeat the request after a lost reply', async () => {
  const add = async () => await ask('POST', '/v1/gateways', { id: 'school' });
  const [replaced, code] = [String((await add()).body['token']), String((await add()).body['token'])];
  const [gateway, other] = [new GatewayClient(api), new GatewayClient(api)];
  assert.equal((await gateway.enrol(replaced)).status, 401);
  for (const _attempt of [1, 2])
    assert.deepEqual((await gateway.enrol(code)).body, { gateway: 'school', ingest_url: 'http://127.0.0.1:9090' });
  assert.deepEqual([(await other.enrol(code)).status, (await other.sync()).status], [401, 401]);
  assert.equal((await add()).body['code'], 'gateway-exists');

  const late = String((await ask('POST', '/v1/gateways', { id: 'late' })).body['token']);
  await api.stores.database.query(`UPDATE gateways SET token_expires_at = now() WHERE id = 'late'`);
  assert.equal((await other.enrol(late)).status, 401);
});

test('new sensors wait until they are adopted or ignored, and only those who can adopt them are told', async () => {
  const station = { lat: 38, lon: -122, delay_s: null, timing_quality: null, stalled: [], suspended: null };
  const [attic, porch] = [await GatewayClient.enrol(api, 'attic'), await GatewayClient.enrol(api, 'porch')];
  await attic.announce(...['new', 'kept', 'old', 'foreign'].map((sensor) => heardSensor(sensor)));
  await porch.announce(heardSensor('foreign'), heardSensor('NC.FAR', { station }));
  for (const sensor of ['kept', 'old']) await adopt('attic', { sensor });
  await ask('DELETE', '/v1/devices/old');
  const settings = { REDIS_URL: api.stores.server.url, DATABASE_URL: api.stores.databaseUrl };
  assert.match((await runTelltale(['gateways', 'ignore', 'attic', 'foreign'], settings)).stderr, /sensors ignored: 1/);
  const listed = async (query = '') =>
    newSensorsSchema
      .parse((await ask('GET', `/v1/new-sensors${query}`)).body)
      .items.map(({ gateway, sensor, state }) => `${gateway} ${sensor} ${state}`);
  assert.deepEqual(await listed(), [
    'attic foreign ignored',
    'attic new waiting',
    'attic old retired',
    'porch foreign waiting',
  ]);
  assert.deepEqual(await listed('?gateway=porch'), ['porch NC.FAR waiting', 'porch foreign waiting']);

  const countFor = async (bearer: string) =>
    (await api.ask('GET', '/v1/overview', { token: bearer })).body['new_sensors'];
  await ask('PUT', '/v1/sites/loft', { name: 'Loft' });
  const viewer = await api.signInAs({ handle: 'viewer', role: 'viewer' });
  const local = await api.signInAs({ handle: 'local', role: 'operator', zones: ['loft'] });
  assert.deepEqual([await countFor(token), await countFor(viewer), await countFor(local)], [2, undefined, undefined]);
  await adopt('attic', { sensor: 'new' });
  await ask('DELETE', '/v1/gateways/porch');
  assert.equal(await countFor(token), undefined);
});

test('a public station on two trusted gateways is two devices and one vote', async () => {
  const station = { lat: 38, lon: -122, delay_s: null, timing_quality: null, stalled: [], suspended: null };
  const settings = { REDIS_URL: api.stores.server.url, DATABASE_URL: api.stores.databaseUrl };
  for (const id of ['feed-a', 'feed-b']) {
    const gateway = await GatewayClient.enrol(api, id);
    await gateway.announce(
      heardSensor('NC.ONE', { station }),
      heardSensor('NC.TWO', { station }),
      heardSensor('fridge'),
    );
    await ask('PUT', `/v1/gateways/${id}/trust`, { accept_unauthenticated_inputs: true });
    await adopt(id, { sensor: 'NC.ONE' });
    const { stderr } = await runTelltale(['gateways', 'adopt-stations', id], settings);
    assert.match(stderr, /stations adopted: 1/);
  }
  const { rows } = await api.stores.database.query<Parameters<typeof independentVoters>[0][number]>(
    `SELECT id AS device, site, owner FROM devices WHERE id LIKE 'NC.%' AND position IS NOT NULL ORDER BY id`,
  );
  assert.deepEqual(
    rows.map(({ device }) => device),
    ['NC.ONE', 'NC.ONE-feed-b', 'NC.TWO', 'NC.TWO-feed-b'],
  );
  assert.equal(independentVoters(rows).length, 2);
});

test('a heard sensor becomes a device only by adoption, with the settings that it needs', async () => {
  const gateway = await GatewayClient.enrol(api, 'farm');
  await gateway.announce(
    heardSensor('shake', { values: [], models: ['RS1D', 'RS4D'] }),
    heardSensor('eui-1', { name: 'Silo', values: [], fields: [{ field: 'TempC', value: 21 }] }),
  );
  assert.deepEqual(await adoptionsOf(gateway), []);
  assert.match(String((await adopt('farm', { sensor: 'shake' })).body['detail']), /model must be one of RS1D, RS4D/);
  assert.match(String((await adopt('farm', { sensor: 'eui-1' })).body['detail']), /fields must map .*TempC/);
  const fields = { TempC: ['temperature', 'Cel'] };
  await adopt('farm', { sensor: 'shake', device: 'barn', model: 'RS1D' });
  await adopt('farm', { sensor: 'eui-1', fields });
  const { revision } = gatewaySyncReplySchema.parse((await gateway.sync()).body);
  assert.equal((await gateway.sync({ revision })).body['adopted'], undefined);

  await adopt('farm', { sensor: 'shake', model: 'RS4D' });
  const { adopted = [] } = gatewaySyncReplySchema.parse((await gateway.sync({ revision })).body);
  const settings = adopted.map(
    ({ origin: _origin, metric_origins: _origins, labels: _labels, replaced_at: _replacedAt, ...rest }) => rest,
  );
  assert.deepEqual(settings, [
    {
      sensor: 'shake',
      device: 'barn',
      model: 'RS4D',
      fields: null,
      key_id: null,
      metrics: {},
      voided: [],
      stated_units: {},
      counters: {},
    },
    {
      sensor: 'eui-1',
      device: 'eui-1',
      model: null,
      fields,
      key_id: null,
      metrics: {},
      voided: [],
      stated_units: { temperature: 'Cel' },
      counters: {},
    },
  ]);
  const { body: device } = await ask('GET', '/v1/devices/eui-1');
  assert.deepEqual([device['name'], device['gateway']], ['Silo', 'farm']);
});

test('a sensor that names its own metrics can have raw fields mapped too, and its device lists what was dropped', async () => {
  const gateway = await GatewayClient.enrol(api, 'shed');
  const field = 'bthomesensor:200.value';
  const dropped = [{ code: 'unmapped', reason: 'Not mapped.', count: 2, at: 1_800_000_000 }];
  await gateway.announce(heardSensor('relay', { suggested_names: {}, fields: [{ field, value: 5 }], dropped }));
  const accepts = async (fields: object) =>
    (await adopt('shed', { sensor: 'relay', device: 'pump', fields })).status === 200;
  assert.deepEqual(
    [await accepts({ [field]: ['temperature', 'Cel'] }), await accepts({ [field]: ['fridge', 'Cel'] })],
    [false, true],
  );
  assert.deepEqual((await ask('GET', '/v1/devices/pump/refusals')).body['gateway_drops'], [
    { code: 'unmapped', detail: 'Not mapped.', count: 2, last_at: '2027-01-15T08:00:00.000Z' },
  ]);
  await gateway.announce(
    heardSensor('relay', { suggested_names: {}, values: [{ metric: 'fridge', value: 5, unit: 'Cel' }] }),
  );
  assert.equal(await accepts({ [field]: ['fridge', 'degF'] }), true);
});

test('a gateway cannot take over a device that exists, or one of another gateway', async () => {
  await ask('POST', '/v1/devices', { id: 'own-key' });
  await setUp('first', 'taken');
  const { gateway, devices } = await setUp('second', 'mine');
  await gateway.announce(heardSensor('own-key'), heardSensor('taken'));
  for (const sensor of ['own-key', 'taken'])
    assert.equal((await adopt('second', { sensor, resume: true })).body['code'], 'device-exists');
  const others = ['own-key', 'taken', 'missing'].map((id) => new SignedDevice(id, ['2']));
  const { rejected } = (await gateway.registerKeys(...others, ...devices)).body as { rejected: { code: string }[] };
  assert.deepEqual(
    rejected.map(({ code }) => code),
    ['not-found', 'not-found', 'not-found'],
  );
  assert.deepEqual([...(await projected('taken')).keys.keys()], ['1']);
  assert.equal((await projected('mine')).keys.get('1')?.revoked_at_ms, null, 'a repeated key stays valid');
});

test('the devices of a gateway are one vote until an admin trusts it, whoever edits their owner', async () => {
  const ids = ['v1', 'v2', 'v3'];
  await setUp('votes', ...ids);
  const votes = async () =>
    independentVoters((await Promise.all(ids.map(projected))).map((each) => ({ ...each, device: each.id }))).length;
  assert.equal(await votes(), 1);
  const refused = await updateDevice(api.stores, operator, 'v1', { owner: 'ana' });
  assert.match(refused.ok ? '' : refused.error.detail, /untrusted gateway votes/);
  // What a release without gateways does when an operator edits a device.
  const { rows } = await api.stores.database.query(`UPDATE devices SET owner = id WHERE id = 'v1' RETURNING owner`);
  assert.deepEqual(rows, [{ owner: 'gateway:votes' }]);

  const trust = async () => await ask('PUT', '/v1/gateways/votes/trust', { accept_unauthenticated_inputs: true });
  await trust();
  assert.deepEqual([await votes(), (await projected('v1')).owner, (await projected('v1')).site], [3, null, null]);
  assert.ok((await updateDevice(api.stores, operator, 'v1', { owner: 'ana' })).ok);
  await ask('DELETE', '/v1/gateways/votes/trust');
  assert.equal(await votes(), 1);
  await trust();
  assert.equal((await projected('v1')).owner, 'ana');
});

test('revoking a gateway stops all its devices, and a replacement resumes them with new keys', async () => {
  const { gateway, devices } = await setUp('old', 'r1', 'r2');
  assert.deepEqual((await ask('DELETE', '/v1/gateways/old')).body, { id: 'old', devices: 2 });
  for (const { id, apiKey } of devices) {
    const { disabled, keys } = await projected(id);
    const record = parseApiKeyRecord((await api.stores.redis.hget(redisKeys.apiKeys, apiKey.id)) ?? '');
    assert.deepEqual(
      [disabled, typeof keys.get('1')?.revoked_at_ms, typeof record.revoked_at_ms],
      [true, 'number', 'number'],
    );
  }
  assert.deepEqual([(await gateway.sync()).status, (await gateway.registerKeys(...devices)).status], [401, 401]);

  const replacement = await GatewayClient.enrol(api, 'new');
  await replacement.announce(heardSensor('r1'));
  assert.equal(gatewayDetailsSchema.parse((await ask('GET', '/v1/gateways/new')).body).sensors[0]?.resumes, 'r1');
  assert.equal((await adopt('new', { sensor: 'r1' })).body['code'], 'device-exists');
  assert.deepEqual((await adopt('new', { sensor: 'r1', resume: true })).body, { device: 'r1' });
  assert.deepEqual((await replacement.registerKeys(new SignedDevice('r1', ['2']))).body, { rejected: [] });
  const { disabled, owner, keys } = await projected('r1');
  const valid = [...keys].flatMap(([id, key]) => (key.revoked_at_ms === null ? [id] : []));
  assert.deepEqual({ disabled, owner, valid }, { disabled: false, owner: 'gateway:new', valid: ['2'] });

  // r2 is asleep, so the replacement has not heard it.
  const { sensors } = gatewayDetailsSchema.parse((await ask('GET', '/v1/gateways/new')).body);
  assert.deepEqual(
    sensors.flatMap(({ resumes }) => resumes ?? []),
    ['r2'],
  );
  assert.equal((await adopt('new', { sensor: 'typo', device: 'r2', resume: true })).body['code'], 'not-found');
  assert.deepEqual((await adopt('new', { sensor: 'r2', resume: true })).body, { device: 'r2' });
  assert.deepEqual((await replacement.registerKeys(new SignedDevice('r2', ['2']))).body, { rejected: [] });
  assert.equal((await projected('r2')).disabled, false);
});

test('a new sensor replaces that of a device, which gets a new key', async () => {
  const { gateway } = await setUp('pharmacy', 'fridge', 'freezer');
  await gateway.announce(heardSensor('probe'), heardSensor('freezer'));
  const replace = async (sensor: string, resume: boolean) =>
    (await adopt('pharmacy', { sensor, device: 'fridge', resume })).body;
  assert.equal((await replace('probe', false))['code'], 'device-exists');
  assert.equal((await replace('freezer', true))['code'], 'device-exists');
  assert.equal((await replace('typo', true))['code'], 'not-found');
  const { revision } = gatewaySyncReplySchema.parse((await gateway.sync()).body);
  await api.stores.database.query(
    `INSERT INTO metrics VALUES ('fridge', 1, 'temperature', 'Cel');
     INSERT INTO calibrations VALUES (DEFAULT, 'fridge', 1, 0.5, '2025-01-10', 'C-1', '2026-01-10', now(), NULL, now(), 'ana')`,
  );
  const settings = { REDIS_URL: api.stores.server.url, DATABASE_URL: api.stores.databaseUrl };
  const { stderr } = await runTelltale('gateways adopt pharmacy probe --device fridge --resume'.split(' '), settings);
  assert.match(
    stderr,
    /calibration of temperature ends.* telltale devices calibrate fridge temperature --offset 0\.5 /,
  );
  assert.deepEqual(await replace('probe', true), { device: 'fridge' });
  assert.ok((await listCalibrations(api.stores.database, ['fridge']))[0]?.ended_at, 'the calibration has ended');
  const reply = gatewaySyncReplySchema.parse((await gateway.sync()).body);
  assert.ok(reply.revision > revision);
  const fridge = reply.adopted?.find(({ device }) => device === 'fridge');
  assert.deepEqual([fridge?.sensor, fridge?.key_id], ['probe', null]);
  const { rows } = await api.stores.database.query(`SELECT FROM audit_entries WHERE action = 'device.replace'`);
  assert.equal(rows.length, 1);
});

test('the command line adds a gateway, adopts a sensor, and trusts and revokes only with confirmation', async () => {
  const settings = { REDIS_URL: api.stores.server.url, DATABASE_URL: api.stores.databaseUrl };
  const run = async (line: string) => await runTelltale(['gateways', ...line.split(' ')], settings);
  const gateway = new GatewayClient(api);
  assert.equal((await gateway.enrol((await run('add cellar')).stdout.trim())).status, 200);
  await gateway.announce(
    heardSensor('eui-2', { values: [], fields: [{ field: 'T', value: 9 }] }),
    heardSensor('air', { name: 'Library', values: [{ metric: 'co2', value: 0.000618, unit: '/' }] }),
  );
  assert.match((await run('show cellar')).stdout, /eui-2 .* T=9 \(unmapped\)\nair +Library .* co2=618 ppm/);
  assert.match((await run('adopt cellar eui-2 --field T=temperature:C')).stderr, /--field .*write Cel/);
  assert.match((await run('adopt cellar eui-2 --field t=temperature:Cel')).stderr, /has t, but the sensor sends T/);
  assert.match((await run('adopt cellar eui-2 --field T=temperature:Cel')).stderr, /adopted eui-2/);
  assert.match((await run('adopt cellar eui-2 --field X=level:m')).stderr, /updated the device[^]*not list a field X/);
  assert.match((await run('trust cellar')).stderr, /unauthenticated[^]*--yes/);
  assert.match((await run('revoke cellar')).stderr, /--yes/);
  assert.match((await run('list')).stdout, /cellar +online +one vote +1 +0.0 of 100 h/);
  await run('trust cellar --yes');
  await run('revoke cellar --yes');
  assert.match((await run('list')).stdout, /cellar +revoked +trusted/);
});

test('a resumed sensor keeps its stored metric names, though the new gateway names them differently', async () => {
  await setUp('before', 'board');
  await api.stores.database.query(
    `INSERT INTO metrics (device_id, metric_id, name, unit)
     VALUES ('board', 1, 'temperature', 'Cel'), ('board', 2, 'outside_temperature', 'Cel')`,
  );
  await ask('DELETE', '/v1/gateways/before');
  const gateway = await GatewayClient.enrol(api, 'after');
  const values = ['library_temperature', 'outside_temperature'].map((metric) => ({ metric, value: 20, unit: 'Cel' }));
  await gateway.announce(heardSensor('board', { values, suggested_names: {} }));
  assert.deepEqual((await adopt('after', { sensor: 'board', resume: true })).body, { device: 'board' });
  assert.deepEqual((await adoptionsOf(gateway))?.[0]?.fields, { library_temperature: ['temperature', null] });
});

test('an owner cannot pose as a gateway', async () => {
  await setUp('real', 'o1');
  const owner = 'gateway:real';
  assert.equal((await ask('POST', '/v1/devices', { id: 'plain' })).status, 201);
  for (const [method, path, body] of [
    ['PATCH', '/v1/devices/plain', { owner }],
    ['POST', '/v1/devices', { id: 'posing', owner }],
    ['POST', '/v1/enrolment-tokens', { owner }],
  ] as const) {
    assert.match(String((await ask(method, path, body)).body['detail']), /^owner .*reserved/, path);
  }
  // An exported table repeats the owner of a gateway's device.
  assert.equal((await updateDevice(api.stores, operator, 'o1', { owner })).ok, true);
});

test('an older gateway is not asked to restate a metric while its newest alarm is deleted', async () => {
  const { database } = api.stores;
  const { gateway } = await setUp('laundry', 'sink');
  const sendLeak = async () => {
    const pack = rowPack({ device: 'sink', timesUs: [Date.now() * 1000], metrics: { leak: () => 1 } });
    await createReadingsStore(database).store([{ ...pack, units: [null], value: [true] }]);
  };
  const restates = async (version: string) => {
    const reply = gatewaySyncReplySchema.parse((await gateway.sync({ status: { ...HEALTHY_STATUS, version } })).body);
    return reply.rule_revisions && 'leak' in reply.rule_revisions;
  };
  await sendLeak();
  await new Registry(database).applyRules([thresholdRule({ id: 'leak', scope: { metrics: ['leak'] } })]);
  await eventually(async () => assert.equal(await restates('0.7.0'), true));
  await ask('POST', '/v1/devices/sink/voids', { metric: 'leak', reason: 'Test' });
  assert.deepEqual([await restates('0.7.0'), await restates('0.8.0')], [false, true]);
  await sendLeak();
  assert.equal(await restates('0.7.0'), true);
});
