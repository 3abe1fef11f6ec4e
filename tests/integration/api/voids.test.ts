import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { readingsResponseSchema } from '../../../contracts/api/devices.ts';
import { reportSchema } from '../../../contracts/api/records.ts';
import { addedVoidSchema, MAX_VOIDS_PER_SERIES } from '../../../contracts/api/voids.ts';
import { correctMetricUnit } from '../../../control/fleet/devices/correct-unit.ts';
import { changeMetric } from '../../../control/fleet/metrics/change-metric.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { publishRetentionSettings } from '../../../platform/redis/retention-report.ts';
import { evenTimes, rowPack } from '../../../testbed/readings/waveforms.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { planRollbackTo } from '../../support/compat/rollback-plan.ts';
import { runTelltale } from '../../support/command-line.ts';
import { CLOSED_DAY_US, packDays } from '../../support/packed-days.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { openApiOnScene, type RunningApi } from '../../support/running-api.ts';
import { COLD_STORE, usOf } from '../../support/scenes/cold-store.ts';
import { checkVoidHistories } from '../../support/void-histories.ts';

const VOIDS = '/v1/devices/fridge-1/voids';
const DAY = { from: '2025-10-26', to: '2025-10-26', time_zone: 'UTC' };
const REASON = '=Probe in "warm" water';
/** The readings of 8.5, 9 and 11.25 °C. */
const EXCURSION = { metric: 'temperature', from: '2025-10-26T10:00:30Z', to: '2025-10-26T10:20:30Z', reason: REASON };

let api: RunningApi;
let token: string;
before(async () => {
  api = await openApiOnScene(COLD_STORE);
  token = await api.signInAs({ handle: 'root', name: 'Root Ruiz', role: 'admin' });
});
after(async () => await api[Symbol.asyncDispose]());

const ask = (method: 'GET' | 'POST' | 'DELETE', path: string, body?: object) => api.ask(method, path, { token, body });
const addVoid = async (body: object) => addedVoidSchema.parse((await ask('POST', VOIDS, body)).body);
const telltale = (...args: string[]) =>
  runTelltale(args, { DATABASE_URL: api.stores.databaseUrl, REDIS_URL: api.stores.server.url });

async function report() {
  const { body } = await ask('GET', `/v1/readings/report?device=fridge-1&from=${DAY.from}&to=${DAY.to}`);
  const device = reportSchema.parse(body).devices[0] ?? assert.fail('no device');
  return { ...device, metric: device.metrics[0] ?? assert.fail('no metric') };
}

async function exportRows(): Promise<(readonly string[])[]> {
  const path = `/v1/readings/export?device=fridge-1&from=2025-10-26T10:20:00Z&to=2025-10-26T10:31:00Z`;
  const response = await fetch(`${api.url}${path}`, { headers: { authorization: `Bearer ${token}` } });
  return (await response.text())
    .trim()
    .split('\r\n')
    .map((line) => line.split(',').slice(5));
}

test('a voided excursion stays in the report with its peak, and the review shows as changed until the undo', async () => {
  const reviewed = await report();
  const seen = { id: 'fridge-1', metrics: ['temperature'], digest: reviewed.digest };
  await ask('POST', '/v1/readings/report/reviews', { ...DAY, devices: [seen] });
  const plainExport = await exportRows();

  const added = await addVoid(EXCURSION);
  assert.deepEqual(
    [added.from, added.to, added.readings, added.min, added.max, added.alerts, added.warnings],
    ['2025-10-26T10:00:00.000Z', '2025-10-26T10:21:00.000Z', 3, 8.5, 11.25, 1, []],
  );
  const { metric, excursions, reviews } = await report();
  assert.deepEqual([metric.max, metric.out_of_range_s, reviewed.metric.out_of_range_s], [4, 0, 1800]);
  assert.deepEqual(metric.gaps, [{ from: '2025-10-26T10:00:00.000Z', to: '2025-10-26T10:30:00.000Z' }]);
  assert.deepEqual(
    metric.voids.map((each) => [each.by, each.name, each.reason, each.max, each.out_of_range_s]),
    [['operator:root', 'Root Ruiz', REASON, 11.25, 1800]],
  );
  assert.deepEqual(excursions, reviewed.excursions);
  assert.equal(excursions[0]?.peak?.value, 11.25);
  assert.equal(reviews[0]?.changed, true);
  const marks = ['void', `"'=Probe in ""warm"" water"`, ''];
  assert.deepEqual(
    await exportRows(),
    plainExport.map((row, at) => [...row, marks[at]]),
  );
  const { blockers } = await planRollbackTo('0.6.0', api.stores.database);
  assert.ok(blockers.some(({ object }) => object === `void ${added.id} of the device fridge-1`));

  const undone = await ask('DELETE', `${VOIDS}/${added.id}`);
  assert.deepEqual([undone.status, undone.body['warnings']], [200, undefined]);
  assert.equal((await report()).reviews[0]?.changed, false);
  assert.equal((await ask('DELETE', `${VOIDS}/${added.id}`)).status, 404);
});

test('undoing the deletion of the newest reading warns that rules do not get it back', async () => {
  const added = await addVoid({ metric: 'temperature', reason: 'Test' });
  const { stderr } = await telltale('voids', 'undo', 'fridge-1', String(added.id));
  assert.match(stderr, /warning: limits and rules do not see the restored value of temperature/);
});

test('a void that could hide the wrong readings is refused', async () => {
  const refusal = async (change: object) => {
    const { status, body } = await ask('POST', VOIDS, { ...EXCURSION, ...change });
    return `${status} ${JSON.stringify(body)}`;
  };
  assert.match(await refusal({ to: undefined }), /^422.*give both bounds/);
  assert.match(await refusal({ to: '2025-10-26T09:00:00Z' }), /^422.*must not be earlier/);
  assert.match(await refusal({ from: '2099-01-01T00:00:00Z', to: '2099-01-02T00:00:00Z' }), /^422.*in the future/);
  assert.match(await refusal({ reason: '\u200B' }), /^422.*visible character/);
  assert.match(await refusal({ reason: 'a\u202Eb' }), /^422.*direction of text/);
  assert.match(await refusal({ metric: 'temp' }), /^404.*it has temperature/);
  const { body } = await ask('POST', `${VOIDS}/checks`, { ...EXCURSION, to: '2099-01-01T00:00:00Z' });
  assert.ok(Date.parse(String(body['to'])) <= Date.now() + 60_000);

  const { database } = api.stores;
  await database.query(
    `INSERT INTO reading_voids (device_id, metric_id, from_at, to_at, reason, recorded_by)
     SELECT 'fridge-1', 1, '2020-01-01', '2020-01-02', 'old', 'test' FROM generate_series(1, ${MAX_VOIDS_PER_SERIES})`,
  );
  assert.match(await refusal({}), /^409.*too-many-voids/);
  await database.query('DELETE FROM reading_voids');
});

test('the commands delete a metric, which is then unlisted, and bring it back', async () => {
  const listed = async () => ((await ask('GET', '/v1/devices/fridge-1')).body['metrics'] as unknown[]).length;
  const deleted = await telltale('metrics', 'delete', 'fridge-1', 'temperature', '--reason', 'Mistyped');
  assert.match(deleted.stdout + deleted.stderr, /deleted 427 readings \(-1.5 to 11.25 Cel\) of fridge-1 temperature/);
  assert.match(deleted.stderr, /the rule warm goes on watching temperature/);
  assert.equal(await listed(), 0);
  assert.match((await telltale('readings', 'fridge-1', '--csv', '--limit', '1')).stdout, /,void\s.*,true\s*$/s);
  const id = /voids undo fridge-1 (\d+)/.exec(deleted.stderr)?.[1] ?? assert.fail(deleted.stderr);
  await telltale('voids', 'undo', 'fridge-1', id);
  assert.equal(await listed(), 1);
});

test('a reading that follows a deletion within its minute is the current value, and can be deleted too', async () => {
  await new Registry(api.stores.database).registerDevices([deviceRegistration('probe')]);
  const path = '/v1/devices/probe';
  const store = async (value: number) => {
    await delay(5);
    const pack = rowPack({ device: 'probe', timesUs: [Date.now() * 1000], metrics: { level: () => value } });
    await createReadingsStore(api.stores.database).store([pack]);
    await delay(5);
  };
  const deleteAll = async () =>
    addedVoidSchema.parse((await ask('POST', `${path}/voids`, { metric: 'level', reason: 'Test' })).body);
  const views = ['/v1/readings/latest?device=probe', path, '/v1/overview/sensors?all_metrics=true&corrected=true'];
  const showing = async (value: number) =>
    await Promise.all(views.map(async (view) => JSON.stringify((await ask('GET', view)).body).includes(`:${value}`)));
  if (Date.now() % 60_000 > 55_000) await delay(5000);

  await store(97.25);
  const { to, warnings } = await deleteAll();
  assert.deepEqual(warnings, [
    `charts and reports also omit new readings until ${to}; rules and current values use them`,
  ]);
  assert.deepEqual(await showing(97.25), [false, false, false]);
  await store(35.75);
  assert.deepEqual(await showing(35.75), [true, true, true]);
  assert.equal((await deleteAll()).readings, 1);
  assert.deepEqual(await showing(35.75), [false, false, false]);
});

test('neither a merge nor a corrected unit takes readings or voids out of the report', async () => {
  const { database } = api.stores;
  const listed = async () => {
    const { body } = await ask('GET', `/v1/readings/report?device=fridge-2&from=${DAY.from}&to=${DAY.to}&watched=true`);
    return (reportSchema.parse(body).devices[0]?.metrics ?? []).map(
      (each) => `${each.metric} ${each.max} ${each.out_of_range_s} ${each.voids.length} ${each.continued_as?.after}`,
    );
  };
  const send = (name: string, from: string, value: number) => {
    const timesUs = evenTimes(usOf(`2025-10-26T${from}:00Z`), 3, 600e6);
    const pack = rowPack({ device: 'fridge-2', timesUs, metrics: { [name]: () => value } });
    return createReadingsStore(database).store([{ ...pack, units: ['Cel'] }]);
  };
  await send('temprature', '08:00', 14);
  await send('temperature', '08:30', 4);
  assert.deepEqual(await listed(), ['temperature 4 0 0 undefined']);
  const deleted = await ask('POST', '/v1/devices/fridge-2/voids', { metric: 'temprature', reason: 'Mistyped' });
  assert.deepEqual(await listed(), ['temprature null null 1 undefined', 'temperature 4 0 0 undefined']);
  await ask('DELETE', `/v1/devices/fridge-2/voids/${String(deleted.body['id'])}`);
  valueOf(await changeMetric(api.stores, ADMIN, 'fridge-2', 'temprature', { merged_into: 'temperature' }));
  assert.deepEqual(await listed(), ['temprature 14 1800 0 merge', 'temperature 4 0 0 undefined']);

  const minute = { metric: 'temperature', from: '2025-10-26T08:30:00Z', to: '2025-10-26T08:30:00Z', reason: 'Test' };
  await ask('POST', '/v1/devices/fridge-2/voids', minute);
  valueOf(await correctMetricUnit(api.stores, ADMIN, 'fridge-2', 'temperature', 'K'));
  assert.deepEqual((await listed()).slice(0, 2), [
    'temprature 14 1800 0 merge',
    'temperature.before-1 4 0 1 unit-correction',
  ]);
});

test('an excursion stays with its readings and keeps its MKT when their unit is corrected', async () => {
  const [earlier] = (await report()).excursions;
  valueOf(await correctMetricUnit(api.stores, ADMIN, 'fridge-1', 'temperature', 'K'));
  const { metric, excursions } = await report();
  valueOf(await correctMetricUnit(api.stores, ADMIN, 'fridge-1', 'temperature', 'Cel'));
  assert.deepEqual(
    excursions.map((each) => [each.stored_as, each.mkt_24h]),
    [['temperature.before-1', earlier?.mkt_24h]],
  );
  assert.deepEqual([metric.out_of_range_s, metric.out_of_range_without_alert_s], [1800, 0]);
});

const midnightMs = CLOSED_DAY_US / 1000 + DAY_MS;
for (const form of [
  { name: 'rows', midnightMs: midnightMs + 2 * DAY_MS, hasChunks: false },
  { name: 'chunks', midnightMs, hasChunks: true },
  { name: 'packed-days', midnightMs, hasChunks: false, settle: packDays },
]) {
  test(`the API, SQL and the report agree with a plain list after voids, calibrations and late uploads: ${form.name}`, async () => {
    await checkVoidHistories(api, token, form);
  });
}

test('where only hours remain, a void covers whole hours, and the report lists all that they hide', async () => {
  const earlier = await addVoid({ ...EXCURSION, to: EXCURSION.from });
  await publishRetentionSettings(api.stores.redis, { readings_minute: 30 });
  const [listed] = (await report()).metric.voids;
  assert.deepEqual([listed?.to, listed?.readings, listed?.max], ['2025-10-26T11:00:00.000Z', 6, 11.25]);
  await ask('DELETE', `${VOIDS}/${earlier.id}`);

  assert.equal((await addVoid(EXCURSION)).to, '2025-10-26T11:00:00.000Z');
  const path = '/v1/devices/fridge-1/readings?corrected=true&from=2025-10-20T00:00:00Z&to=2025-10-28T00:00:00Z';
  const [series] = readingsResponseSchema.parse((await ask('GET', path)).body).series;
  assert.equal(Math.max(...(series?.max.map(Number) ?? [])), 4);
});
