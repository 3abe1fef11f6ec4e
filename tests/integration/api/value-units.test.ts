import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { correctMetricUnit } from '../../../control/fleet/devices/correct-unit.ts';
import { loadValueUnits } from '../../../control/fleet/metrics/value-units.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { ADMIN, resultOf } from '../../../testbed/registry/control.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { packOf } from '../../support/admitted-packs.ts';
import { runTelltale } from '../../support/command-line.ts';
import { planRollbackTo } from '../../support/compat/rollback-plan.ts';
import { GatewayClient, heardSensor } from '../../support/gateway-client.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';

let api: RunningApi;
let token: string;

before(async () => {
  api = await openApi();
  token = await api.signInAs({ handle: 'admin', role: 'admin' });
  await new Registry(api.stores.database).registerDevices(
    ['duct', 'roof', 'meter'].map((id) => deviceRegistration(id)),
  );
});
after(() => api[Symbol.asyncDispose]());

const ask = async (method: string, path: string, body?: object) => await api.ask(method, path, { token, body });
const saveLimit = async (body: object) => (await ask('PUT', '/v1/limits', body)).body as Record<string, never>;
const telltale = (line: string) => runTelltale(line.split(' '), { DATABASE_URL: api.stores.databaseUrl });
const shownUnitOf = async (device: string, metric: string) =>
  (await loadValueUnits(api.stores.database, [device])).find(({ name }) => name === metric)?.displayUnit;

/** Each call has a store of its own, like a worker that has restarted. */
async function store(device: string, metric: string, value: number, unit: string, stated?: string): Promise<void> {
  const pack = packOf({ device, readings: [numberReading(metric, Date.now() * 1000, value, unit)] });
  await createReadingsStore(api.stores.database).store([{ ...pack, ...(stated && { stated: [stated] }) }]);
}

test('the first reading other than zero decides the familiar unit, until the device states one', async () => {
  for (const value of [0, 50, 101_325]) await store('duct', 'draught', value, 'Pa');
  assert.equal(await shownUnitOf('duct', 'draught'), 'Pa');
  await store('duct', 'draught', 60, 'Pa', 'hPa');
  assert.equal(await shownUnitOf('duct', 'draught'), 'hPa');
});

test('a number without a unit keeps its meaning for programs, and a person is asked', async () => {
  await store('roof', 'pressure', 101_325, 'Pa');
  assert.match((await telltale('limits set pressure --below 980')).stderr, /--unit is needed.* hPa, but is sent in Pa/);
  assert.match((await telltale('limits set pressure --below 98000')).stderr, /alerts when below 98000 Pa/);
  assert.match((await telltale('limits list')).stdout, /below 980 hPa/);
  assert.match((await telltale('readings roof')).stdout, /1013\.25 +hPa/);
  assert.match((await telltale('readings roof --csv')).stdout, /101325,Pa/);
  const { limit, warnings } = await saveLimit({ metric: 'pressure', below: 97_000 });
  assert.equal(limit?.['unit'], 'Pa');
  assert.match(String(warnings), /The limit is in Pa, but the value is shown in hPa/);
  assert.match(String((await saveLimit({ metric: 'radon', above: 300 }))['warnings']), /The limit has no unit/);
});

test('a limit that is saved just after an adoption has the stated unit, and a gateway describes only its own', async () => {
  const gateway = await GatewayClient.enrol(api, 'hall');
  const co2 = { metric: 'co2', value: 0.0006, unit: '/', stated_unit: 'ppm' };
  const flow = { metric: 'flow', value: 0.00075, unit: 'm3/s', stated_unit: 'l/min' };
  await gateway.announce(heardSensor('office', { values: [co2, flow] }));
  await saveLimit({ metric: 'flow', below: 20 });
  const adopted = await ask('POST', '/v1/gateways/hall/adoptions', { sensor: 'office' });
  assert.match(
    String(adopted.body['warnings']),
    /^the limit limit-flow has no unit, so its numbers count as m3\/s, but flow is sent in l\/min/,
  );
  assert.equal((await saveLimit({ metric: 'co2', device: 'office', above: 1000 }))['limit']?.['unit'], 'ppm');

  await store('meter', 'power', 2000, 'W');
  await store('office', 'co2', 0.0006, '/');
  const descriptions = [
    { device: 'meter', metric: 'power', unit: 'kW' },
    { device: 'office', metric: 'co2', unit: 'furlong' },
  ];
  assert.equal((await gateway.sync({ descriptions })).status, 200);
  assert.deepEqual([await shownUnitOf('meter', 'power'), await shownUnitOf('office', 'co2')], ['W', 'ppm']);

  for (const round of ['a', 'b', 'c']) {
    const invented = Array.from({ length: 200 }, (_, index) => ({
      device: 'office',
      metric: `${round}${index}`,
      unit: 'W',
    }));
    await gateway.sync({ descriptions: invented });
  }
  const { rowCount } = await api.stores.database.query(`SELECT FROM metric_descriptions WHERE metric ~ '^c\\d'`);
  assert.equal(rowCount, 0, 'a gateway cannot fill the table');
});

test('a chosen unit must fit, and correcting the stored unit resets it', async () => {
  await store('meter', 'load', 2000, 'W', 'kW');
  const refused = await telltale('metrics set meter load --unit psi');
  assert.match(refused.stderr, /--unit psi is a unit of another quantity than load: use one of kW, W/);
  assert.match((await telltale('metrics set meter load --unit MW')).stderr, /is shown in MW/);
  for (const unit of ['VA', 'W']) resultOf(await correctMetricUnit(api.stores, ADMIN, 'meter', 'load', unit));
  assert.equal(await shownUnitOf('meter', 'load'), 'W');
});

test('a unit that 0.7.0 lacks waits for the upgrade to finish, and blocks a rollback', async () => {
  const limit = { metric: 'conductivity', above: 900, unit: 'uS/cm' };
  const formula = {
    kind: 'formula',
    headline: 'Salty',
    severity: 'Minor',
    scope: {},
    formula: 'c > 2',
    when: 'above',
    limit: 0.5,
    clear_limit: 0.5,
    inputs: { c: { metric: 'conductivity', unit: 'mS/cm' } },
  };
  const save = async () => [
    (await ask('PUT', '/v1/limits', limit)).status,
    (await ask('POST', '/v1/rules', { id: 'salty', ...formula })).status,
  ];
  const oldWorker = JSON.stringify({ service: 'worker', machine: 'a', version: '0.7.0' });
  await api.stores.redis.zadd(redisKeys.processes, Date.now() + 60_000, oldWorker);
  assert.deepEqual(await save(), [409, 409]);
  await api.stores.redis.zrem(redisKeys.processes, oldWorker);
  assert.ok((await save()).every((status) => status < 300));
  const { blockers } = await planRollbackTo('0.7.0', api.stores.database);
  assert.match(JSON.stringify(blockers), /rule limit-conductivity, in uS\/cm.*rule salty, in mS\/cm/);
  assert.doesNotMatch(JSON.stringify(blockers), /pressure|co2/);
});
