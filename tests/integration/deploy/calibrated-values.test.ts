import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import pg from 'pg';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { latestReadingsSchema } from '../../../contracts/api/latest-readings.ts';
import type { MetricChange } from '../../../contracts/api/metrics.ts';
import { changeMetric } from '../../../control/fleet/metrics/change-metric.ts';
import { recordCalibration } from '../../../control/fleet/calibrations/record-calibration.ts';
import { addVoid, undoVoid } from '../../../control/fleet/voids/change-voids.ts';
import { correctMetricUnit } from '../../../control/fleet/devices/correct-unit.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../core/time/units.ts';
import { DASHBOARDS } from '../../../generate/monitoring/grafana/dashboard-files.ts';
import { metricName, numberReading } from '../../../testbed/readings/packs.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { openApi, type AskedApi } from '../../support/asked-api.ts';
import { readTransitions } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { bindStatement, dashboardSchema } from '../../support/panel-queries.ts';
import { becomeReader } from '../../support/reader-role.ts';
import { startStoringAlerts } from '../../support/storing-alerts.ts';

const NOW_MS = Date.now();
/** The offset of north-1 changes from -0.3 to 0.7 at half past an hour that is over. */
const CHANGE_MS = Math.floor(NOW_MS / HOUR_MS) * HOUR_MS - 90 * MINUTE_MS;
/** The hardware of south-1 is replaced in that hour too, which ends its offset of 0.5. */
const OFFSETS = [
  ['north-1', -0.3, CHANGE_MS - HOUR_MS, null],
  ['north-1', 0.7, CHANGE_MS, null],
  ['south-1', 0.5, CHANGE_MS - HOUR_MS, CHANGE_MS],
] as const;
/** Raw values, by minutes after the change. */
const HISTORY = [
  [-70, 5],
  [-20, 8.3],
  [-1, 4],
  [0, 6.1],
  [0.5, 6.4],
  [2, 4],
  [45, 5],
] as const;
const RULE = thresholdRule({ id: 'warm', scope: { metrics: ['temperature'] }, limit: 8, clear_limit: 8 });
const FORM = { metric: 'temperature', calibrated_on: '2025-01-10', certificate: 'C-1', due_on: '2099-01-10' };
const NAME = `Ana's "fridge"`;

let api: AskedApi;
let region: ObservedRegion;
let reader: pg.Client;
let token: string;

const iso = (ms: number): string => new Date(ms).toISOString();
const temperature = (ms: number, value: number) => numberReading('temperature', ms * 1000, value, 'Cel');
const get = async (path: string): Promise<unknown> => (await api.ask({ path, token })).body;
const select = async (statement: pg.QueryConfig) =>
  (await reader.query<unknown[]>({ ...statement, rowMode: 'array' })).rows;

function queryPanel(dashboard: string, title: string): Promise<unknown[][]> {
  const panel = dashboardSchema.parse(DASHBOARDS[dashboard]).panels.find((each) => each.title === title);
  const variables = new Map(Object.entries({ device: ['north-1'], metric: ['temperature'] }));
  return select(bindStatement(panel?.targets[0]?.rawSql ?? '', variables, NOW_MS - DAY_MS, Date.now()));
}

/** Returns the maxima, after checking that SQL and the API have the same points. */
async function compareSeries(device: string, metric: string, fromMs: number, toMs: number): Promise<unknown[]> {
  const path = `/v1/devices/${device}/readings?metric=${metric}&from=${iso(fromMs)}&to=${iso(toMs)}&corrected=true`;
  const [series] = devicesApi.getReadings.reply.parse(await get(path)).series;
  // The order of a sum changes its last bit.
  const round = (mean: unknown): string => Number(mean).toPrecision(14);
  const expected = series?.at_ms.map((ms, at) => [
    new Date(fromMs + ms),
    round(series.mean[at]),
    series.min[at],
    series.max[at],
  ]);
  const rows = await select({
    text: 'SELECT * FROM calibrated_series($1, $2, $3, $4)',
    values: [device, metric, iso(fromMs), iso(toMs)],
  });
  assert.deepEqual(
    rows.map(([time, mean, min, max]) => [time, round(mean), min, max]),
    expected,
  );
  return rows.map(([, , , max]) => max);
}

before(async () => {
  api = await openApi();
  const { database, databaseUrl } = api.stores;
  token = await api.grant({ role: 'admin', zones: null });
  region = await ObservedRegion.open(api.stores, [RULE]);
  const history = HISTORY.map(([minutes, value]) => temperature(CHANGE_MS + minutes * MINUTE_MS, value));
  const door = [true, false].map((value, at) => ({
    metric: metricName('door'),
    timeUs: (CHANGE_MS + at) * 1000,
    value,
  }));
  const battery = numberReading('battery', CHANGE_MS * 1000, 3, 'V');
  await region.send({ device: 'north-1', readings: [...history, battery] });
  await region.send({ device: 'south-1', readings: [...history, ...door] });
  for (const [device, offset, fromMs, replacedMs] of OFFSETS) {
    valueOf(await recordCalibration(api.stores, ADMIN, device, { ...FORM, offset }));
    await database.query('UPDATE calibrations SET in_force_from = $2, replaced_at = $3 WHERE value_offset = $1', [
      offset,
      iso(fromMs),
      replacedMs && iso(replacedMs),
    ]);
  }
  await region.project();
  reader = new pg.Client(databaseUrl);
  await reader.connect();
  await becomeReader(reader);
});
after(async () => {
  await reader.end();
  await api[Symbol.asyncDispose]();
});

test('readings, minutes and hours equal those of the API across a change of offset', async () => {
  const maxima = (device: string, beforeMs: number, afterMs: number) =>
    compareSeries(device, 'temperature', CHANGE_MS - beforeMs, CHANGE_MS + afterMs);
  assert.deepEqual(await maxima('north-1', 5 * MINUTE_MS, 5 * MINUTE_MS), [3.7, 6.8, 7.1, 4.7]);
  assert.deepEqual(await maxima('north-1', DAY_MS, HOUR_MS), [5, 8, 3.7, 7.1, 4.7, 5.7]);
  assert.deepEqual(await maxima('north-1', DAY_MS, MINUTE_MS), [5, 8, 3.7, 7.1]);
  assert.deepEqual(await maxima('north-1', 365 * DAY_MS, HOUR_MS), [5, 8, 5.7]);
  assert.deepEqual(await maxima('south-1', DAY_MS, HOUR_MS), [5, 8.8, 4.5, 6.4, 4, 5]);
  assert.deepEqual(await maxima('south-1', 30 * DAY_MS, HOUR_MS), [5, 8.8, 5]);
});

test('a boolean is 0 or 1, also in a long range', async () => {
  assert.deepEqual(await compareSeries('south-1', 'door', CHANGE_MS - 30 * DAY_MS, NOW_MS), [1, 0]);
});

test('the alert, the API, Prometheus, SQL and both dashboards show the same current value', async () => {
  await using _storing = await startStoringAlerts(api.stores);
  await api.stores.database.query(`UPDATE devices SET tags = '{wall}', name = $1 WHERE id = 'north-1'`, [NAME]);
  await region.send({ device: 'north-1', readings: [temperature(Date.now() - 1000, 7.6)] });
  await region.send({ device: 'nowhere-1', readings: [temperature(Date.now() - 1000, 9)] });
  const alert = (await readTransitions(api.stores.redis)).findLast(
    ({ transition }) => transition.subject === 'north-1',
  );
  const device = devicesApi.get.reply.parse(await get('/v1/devices/north-1?corrected=true'));
  const ownPanel =
    /^SELECT .*calibrated_series\('fridge-1'.*/m.exec(readFileSync('docs/monitoring.md', 'utf8'))?.[0] ?? '';
  const own = await select(
    bindStatement(ownPanel.replace('fridge-1', 'north-1'), new Map(), NOW_MS - DAY_MS, Date.now()),
  );
  const latest = '/v1/readings/latest?device=north-1&metric=temperature';
  const values = {
    latest: latestReadingsSchema.parse(await get(latest)).items[0]?.value,
    prometheus: Number(/^telltale_reading\S+ (.*)$/m.exec(String(await get(`${latest}&format=prometheus`)))?.[1]),
    alert: alert?.transition.evidence.readings.at(-1)?.value,
    console: device.metrics.find(({ unit }) => unit === 'Cel')?.value,
    ownPanel: own.at(-1)?.[1],
    table: Number((await queryPanel('measurements', 'Latest values'))[0]?.[3]),
    chart: (await queryPanel('measurements', '$metric')).at(-1)?.[2],
    wallChart: (await queryPanel('wall', 'History')).at(-1)?.[2],
  };
  for (const [where, value] of Object.entries(values)) assert.equal(value, 8.3, where);
  assert.deepEqual(await queryPanel('wall', 'Current values'), [[`${NAME} temperature`, '8.3 °C']]);

  // The wall has nothing of the devices without its tag.
  const active = `SELECT FROM alerts WHERE state = 'active' AND subject IN ('north-1', 'nowhere-1')`;
  await eventually(async () => assert.equal((await reader.query(active)).rowCount, 2));
  assert.deepEqual(
    (await queryPanel('wall', 'Active alerts')).map(([, name]) => name),
    [NAME],
  );
  const lines = new Set((await queryPanel('wall', 'History')).map(([, name]) => name));
  assert.deepEqual([...lines], [`${NAME} north-1 temperature (Cel)`]);
});

test('the wall shows labels, follows merges, and leaves out hidden metrics', async () => {
  const set = async (metric: string, change: MetricChange) =>
    valueOf(await changeMetric(api.stores, ADMIN, 'north-1', metric, change));
  const column = async (panel: string, index: number) => [
    ...new Set((await queryPanel('wall', panel)).map((row) => row[index])),
  ];
  await region.send({ device: 'north-1', readings: [numberReading('temp', (NOW_MS - HOUR_MS) * 1000, -77, 'Cel')] });
  await set('temp', { merged_into: 'temperature' });
  await set('temperature', { label: 'Shelf' });
  assert.deepEqual(await column('Current values', 0), [`${NAME} Shelf`]);
  assert.deepEqual(await column('History', 1), [`${NAME} north-1 Shelf temperature (Cel)`]);
  assert.ok((await column('History', 2)).includes(-77));
  await set('temperature', { hidden: true });
  assert.deepEqual([await column('Current values', 0), await column('History', 1)], [[], []]);
  await set('temperature', { hidden: false, label: null });
});

test('a voided value leaves the API, Prometheus, the overview and the dashboards, while its alert stays', async () => {
  const input = { metric: 'temperature', from: iso(Date.now() - 5 * MINUTE_MS), to: iso(Date.now()), reason: 'Test' };
  const added = valueOf(await addVoid(api.stores, ADMIN, 'north-1', input));
  assert.match(added.warnings.join(), /has an active alert/);
  const latest = '/v1/readings/latest?device=north-1&metric=temperature';
  const shown = async () =>
    JSON.stringify([
      await get(latest),
      await get(`${latest}&format=prometheus`),
      await get('/v1/devices/north-1?corrected=true'),
      await get('/v1/overview/sensors?corrected=true&text=north-1'),
      await queryPanel('measurements', 'Latest values'),
      await queryPanel('measurements', '$metric'),
    ]).match(/[ :[",]8\.3\b/g)?.length ?? 0;
  assert.equal(await shown(), 0);
  assert.equal((await queryPanel('wall', 'Active alerts')).length, 1);
  const deleted = valueOf(await addVoid(api.stores, ADMIN, 'north-1', { metric: 'temperature', reason: 'Test' }));
  assert.deepEqual(await queryPanel('wall', 'Current values'), []);
  for (const { id } of [added, deleted]) valueOf(await undoVoid(api.stores, ADMIN, 'north-1', id));
  assert.ok((await shown()) >= 6);
});

test('the wall shows no value of a sensor that has missed three reports, or has never sent one', async () => {
  const { database } = api.stores;
  const tiles = async (intervalS: number | null) => {
    await database.query(`UPDATE devices SET report_interval_s = $1 WHERE id = 'south-1'`, [intervalS]);
    return (await queryPanel('wall', 'Current values')).map((tile) => tile.join(': '));
  };
  await database.query(`INSERT INTO devices (id, registry_version) VALUES ('new', 1)`);
  await database.query(
    `UPDATE devices SET tags = CASE WHEN id IN ('south-1', 'new') THEN '{wall}'::text[] ELSE '{}' END`,
  );
  assert.deepEqual(await tiles(3600), ['new: Stale', 'south-1 temperature: 5 °C', 'south-1 door: false']);
  const silent = ['new: Stale', 'south-1 temperature: Stale', 'south-1 door: Stale'];
  assert.deepEqual(await tiles(600), silent);
});

test('the API, Prometheus and the wall agree on which values are stale', async () => {
  const { database } = api.stores;
  const ids = ['busy', 'door', 'gone'];
  await new Registry(database).registerDevices(ids.map((id) => deviceRegistration(id)));
  await database.query(`UPDATE devices SET tags = '{wall}' WHERE id = ANY($1)`, [ids]);
  await database.query(`UPDATE devices SET report_interval_s = 20 WHERE id = 'gone'`);
  await region.project();
  const nowMs = Date.now();
  const send = async (device: string, agoS: number, values: Record<string, number | boolean | string>) => {
    const timeUs = (nowMs - agoS * 1000) * 1000;
    const readings = Object.entries(values).map(([name, value]) => ({ metric: metricName(name), timeUs, value }));
    await region.send({ device, readings, receivedUs: timeUs });
  };
  await send('door', 10 * 3600, { open: true });
  await send('door', 4 * 3600, { battery: 90 });
  await send('gone', 80, { level: 2, open: true });
  await send('busy', 1300, { level: 2, slow: 7, relay: 1 });
  await send('busy', 1280, { level: 3 });
  await send('busy', 700, { level: 2, slow: 8 });
  for (let agoS = 240; agoS > 0; agoS -= 20)
    await send('busy', agoS, { level: agoS, flow: 5, ...(agoS > 80 && { probe: agoS }) });
  // A new worker must not forget what the last one learned of the slow series.
  region = ObservedRegion.reopen(api.stores);
  await send('busy', 0, { level: 4, flow: 'unavailable' });

  const stale = ['busy probe', 'gone level', 'gone open'];
  const query = `/v1/readings/latest?${ids.map((id) => `device=${id}`).join('&')}`;
  // The API caches for a second when each device was last seen.
  await eventually(async () => {
    const { items } = latestReadingsSchema.parse(await get(query));
    assert.deepEqual(
      items.flatMap((item) => (item.stale ? `${item.device} ${item.metric}` : [])),
      stale,
    );
  });
  const wall = (await queryPanel('wall', 'Current values')).filter(([name]) =>
    ids.includes(String(name).split(' ')[0] ?? ''),
  );
  assert.deepEqual(
    wall.flatMap(([name, value]) => (value === 'Stale' ? name : [])),
    stale,
  );
  const { metrics } = devicesApi.get.reply.parse(await get('/v1/devices/busy'));
  assert.deepEqual(
    metrics.flatMap((metric) => (metric.stale ? metric.name : [])),
    ['probe'],
  );
  const scraped = String(await get(`${query}&format=prometheus`)).matchAll(/device="(.*?)",metric="(.*?)"/g);
  assert.deepEqual([...scraped].map(([, device, metric]) => `${device} ${metric}`).sort(), [
    'busy level',
    'busy relay',
    'busy slow',
    'door battery',
    'door open',
  ]);
});

test('an offset stays with the readings in its own unit when the unit is corrected', async () => {
  const { result } = valueOf(await correctMetricUnit(api.stores, ADMIN, 'south-1', 'temperature', 'K'));
  const range = [CHANGE_MS - 30 * DAY_MS, NOW_MS] as const;
  assert.deepEqual(await compareSeries('south-1', result.stored_before_is_now, ...range), [5, 8.8, 5]);
  assert.deepEqual(await compareSeries('south-1', 'temperature', ...range), []);
  assert.doesNotMatch((await queryPanel('wall', 'Current values')).join(), /before/);
});

test('hours stand in for minutes that have expired', async () => {
  await api.stores.database.query('TRUNCATE readings_minute');
  const text = `SELECT max FROM calibrated_series('north-1', 'temperature', $1, $2)`;
  const hours = await select({ text, values: [iso(CHANGE_MS - DAY_MS), iso(CHANGE_MS + 30 * MINUTE_MS)] });
  assert.deepEqual(hours.flat(), [5, 8]);
});

test("Grafana's role sees neither certificates and reasons, nor who recorded them", async () => {
  await assert.rejects(reader.query('SELECT reason FROM reading_voids'), /permission denied/);
  for (const column of ['certificate', 'recorded_by'])
    await assert.rejects(reader.query(`SELECT ${column} FROM calibrations`), /permission denied/);
});
