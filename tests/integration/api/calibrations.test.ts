import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { sensorTilesSchema } from '../../../contracts/api/overview.ts';
import { parsePastAlert } from '../../../contracts/redis/past-alert.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { backtestRule } from '../../../control/alerting/backtest/backtest-rule.ts';
import { recordCalibration } from '../../../control/fleet/calibrations/record-calibration.ts';
import { correctMetricUnit } from '../../../control/fleet/devices/correct-unit.ts';
import { replaceHardware } from '../../../control/fleet/enrolment/replace-hardware.ts';
import { budgetOf } from '../../../control/fleet/records/select-series.ts';
import { HealthMonitor } from '../../../control/system/health/monitor.ts';
import { toHealthResponse } from '../../../control/system/health/present.ts';
import { buildHealthReport } from '../../../control/system/health/report.ts';
import { HealthSnapshotReader } from '../../../control/system/health/snapshot.ts';
import { HOUR_MS, MINUTE_MS } from '../../../core/time/units.ts';
import { readMigration, splitMigration } from '../../../platform/postgres/migration-files.ts';
import { metricName, numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { openApi, type AskedApi } from '../../support/asked-api.ts';
import { runTelltale } from '../../support/command-line.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { readTransitions } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { startStoringAlerts } from '../../support/storing-alerts.ts';

/** The offsets have been in force since half past an hour that is over. */
const CHANGE_MS = Math.floor(Date.now() / HOUR_MS) * HOUR_MS - 90 * MINUTE_MS;
const RULE = thresholdRule({ id: 'warm', scope: { metrics: ['temperature'] }, limit: 8, clear_limit: 8 });
const FORM = { metric: 'temperature', calibrated_on: '2025-01-10', certificate: 'C-1', due_on: '2099-01-10' };

let api: AskedApi;
let region: ObservedRegion;
let token: string;

const iso = (ms: number): string => new Date(ms).toISOString();
const temperature = (ms: number, value: number) => numberReading('temperature', ms * 1000, value, 'Cel');
const get = async (path: string): Promise<unknown> => (await api.ask({ path, token })).body;
const list = async (id: string) =>
  devicesApi.listCalibrations.reply.parse(await get(`/v1/devices/${id}/calibrations`)).items;
const calibrate = async (id: string, offset: number, more = {}) =>
  valueOf(await recordCalibration(api.stores, ADMIN, id, { ...FORM, offset, ...more })).result;

before(async () => {
  api = await openApi();
  token = await api.grant({ role: 'admin', zones: null });
  region = await ObservedRegion.open(api.stores, [RULE]);
  for (const device of ['north-1', 'south-1', 'nowhere-1']) {
    const atMs = CHANGE_MS - 20 * MINUTE_MS;
    const door = { metric: metricName('door'), timeUs: atMs * 1000, value: true };
    await region.send({ device, readings: [temperature(atMs, 4), numberReading('tilt', atMs * 1000, 0), door] });
  }
  await calibrate('north-1', 0.5);
  await calibrate('south-1', -0.5);
  await api.stores.database.query('UPDATE calibrations SET in_force_from = $1, recorded_at = $1', [iso(CHANGE_MS)]);
  await region.project();
});
after(async () => await api[Symbol.asyncDispose]());

test('a late reading gets the offset of its own time', async () => {
  const values = [7.9, 4, 7.8, 4];
  const readings = [-2, -1, 0, 1].map((minute, at) => temperature(CHANGE_MS + minute * MINUTE_MS, values[at] ?? 0));
  await region.send({ device: 'north-1', readings: [...readings, temperature(Date.now() - 5000, 4)] });
  const past = await api.stores.redis.xrange(redisKeys.pastAlerts, '-', '+');
  const raised = past.flatMap(([, fields]) => parsePastAlert(fields)?.[0].evidence.readings ?? []);
  assert.deepEqual(
    raised.map(({ time_us: timeUs, value }) => [timeUs / 1000, value]),
    [[CHANGE_MS, 8.3]],
  );
});

test('the alert, its excursion and a backtest all see the corrected value', async () => {
  await using _storing = await startStoringAlerts(api.stores);
  const nowMs = Date.now();
  await region.send({ device: 'south-1', readings: [temperature(nowMs, 8.2)] });
  const rise = [7.8, 7.9, 7.5].map((value, at) => temperature(nowMs - 3000 + at * 1000, value));
  await region.send({ device: 'north-1', readings: rise });
  const transitions = (await readTransitions(api.stores.redis)).map(({ transition }) => transition);
  assert.deepEqual(
    transitions.map(({ kind, subject, evidence }) => `${kind} ${subject} ${evidence.readings.at(-1)?.value}`),
    ['raised north-1 8.3', 'cleared north-1 8'],
  );
  await eventually(async () => {
    const { excursion } = alertsApi.get.reply.parse(await get(`/v1/alerts/${transitions[0]?.alert_id}`));
    assert.deepEqual(
      [excursion?.value, excursion?.peak?.value, excursion?.started_at, excursion?.ended_at],
      [8.3, 8.4, iso(nowMs - 3000), iso(nowMs - 1000)],
    );
  });
  const job = {
    signal: new AbortController().signal,
    shutdown: new AbortController().signal,
    pace: budgetOf(api.stores.database),
    reportProgress: async () => {},
  };
  const outcome = await backtestRule(api.stores, ADMIN, { rule: RULE, period: 'day' }, job);
  assert.ok(outcome?.ok);
  assert.deepEqual(
    outcome.value.told.map(({ at }) => at),
    [iso(nowMs - 3000), iso(CHANGE_MS)],
  );
  assert.equal(Math.max(...outcome.value.peaks.map(({ value }) => value)), 8.4);
});

test('offsets that release 0.3.0 dropped from the projection return with the upgrade', async () => {
  const { redis } = api.stores;
  const projected = await redis.hget(redisKeys.devices, 'north-1');
  await redis.hset(
    redisKeys.devices,
    'north-1',
    JSON.stringify({ ...JSON.parse(projected ?? ''), calibrations: undefined }),
  );
  await api.stores.database.query(splitMigration(await readMigration('0090_calibrated_devices')).up);
  await region.project();
  assert.equal(await redis.hget(redisKeys.devices, 'north-1'), projected);
});

test('the API returns raw values unless it is asked for corrected ones', async () => {
  const read = async (query: string) => {
    const chart = async (fromMs: number, toMs: number) =>
      devicesApi.getReadings.reply.parse(
        await get(`/v1/devices/north-1/readings?metric=temperature&from=${iso(fromMs)}&to=${iso(toMs)}&${query}`),
      ).series[0];
    const isSouth = ({ id }: { id: string }): boolean => id === 'south-1';
    const tile = sensorTilesSchema.parse(await get(`/v1/overview/sensors?${query}`)).items.find(isSouth)?.metrics[0];
    return {
      readings: (await chart(CHANGE_MS - 2 * MINUTE_MS, CHANGE_MS + 2 * MINUTE_MS))?.max,
      minutes: (await chart(CHANGE_MS - 5 * HOUR_MS, CHANGE_MS + 2 * MINUTE_MS))?.max,
      hour: await chart(CHANGE_MS - 100 * HOUR_MS, CHANGE_MS).then((each) => [each?.min[0], each?.max[0]]),
      page: devicesApi.get.reply.parse(await get(`/v1/devices/south-1?${query}`)).metrics[0]?.value,
      list: devicesApi.list.reply.parse(await get(`/v1/devices?${query}`)).items.find(isSouth)?.latest?.value,
      tile: [tile?.value, tile?.history?.max.findLast((value) => value !== null)],
    };
  };
  assert.deepEqual(await read(''), {
    readings: [7.9, 4, 7.8, 4],
    minutes: [4, 7.9, 4, 7.8, 4],
    hour: [4, 7.9],
    page: 8.2,
    list: 8.2,
    tile: [8.2, 8.2],
  });
  assert.deepEqual(await read('corrected=true'), {
    readings: [7.9, 4, 8.3, 4.5],
    minutes: [4, 7.9, 4, 8.3, 4.5],
    hour: [4, 8.3],
    page: 7.7,
    list: 7.7,
    tile: [7.7, 7.7],
  });
});

test('only an export with a calibrated probe has the offset and the corrected value', async () => {
  const exported = async (query: string) => {
    const url = `${api.running.url}/v1/readings/export?from=${iso(CHANGE_MS - MINUTE_MS)}&to=${iso(CHANGE_MS + 1)}&${query}`;
    const text = await (await fetch(url, { headers: { authorization: `Bearer ${token}` } })).text();
    return text
      .trim()
      .split('\r\n')
      .map((line) =>
        line
          .split(',')
          .filter((_, at) => at === 5 || at > 8)
          .join(),
      );
  };
  assert.deepEqual(await exported('device=north-1'), ['value,offset,corrected_value', '4,0,4', '7.8,0.5,8.3']);
  assert.deepEqual(await exported('device=north-1&metric=door'), ['value']);
  assert.deepEqual(await exported('device=nowhere-1'), ['value']);
});

test('bad input is refused with its cause and fix, and nothing is recorded', async () => {
  for (const [change, expected] of [
    [{ due_on: '2025-01-09' }, /due_on is before the calibration date: use/],
    [{ calibrated_on: '2098-01-01' }, /calibrated_on is in the future: use/],
    [{ metric: 'temp' }, /temp has no readings: choose one of temperature$/],
    [{ metric: 'tilt' }, /tilt cannot be calibrated/],
    [{ metric: 'door' }, /door cannot be calibrated/],
    [{ offset: 50 }, /offset must be within ±10 Cel: use/],
  ] as const) {
    const body = { ...FORM, offset: 1, ...change };
    const reply = await api.ask({ method: 'POST', path: '/v1/devices/nowhere-1/calibrations', token, body });
    assert.equal(reply.status, 422);
    assert.match((reply.body as { detail: string }).detail, expected);
  }
  assert.deepEqual(await list('nowhere-1'), []);
});

test('an overdue calibration is a warning in its zones, until another one or new hardware ends it', async () => {
  const warnings = async (zones: readonly string[] | null = null) => {
    await region.project();
    const snapshot = await new HealthSnapshotReader(api.stores).read();
    const { findings } = toHealthResponse(
      await buildHealthReport(api.stores, snapshot, { role: 'admin', zones }),
      'en',
    );
    return findings.flatMap(({ code, level, cause }) => (code === 'calibration-overdue' ? `${level}: ${cause}` : []));
  };
  const startedMs = Date.now();
  const overdue = await calibrate('north-1', 0.2, { due_on: '2025-02-10' });
  const fromMs = Date.parse(overdue.in_force_from);
  assert.ok(fromMs > startedMs && fromMs % MINUTE_MS === 0, 'it starts at a later whole minute');
  assert.equal((await list('north-1'))[0]?.ended_at, overdue.in_force_from);
  assert.match((await warnings()).join(), /^warning: .* north-1 \(temperature\)/);
  assert.deepEqual(await warnings(['south']), []);
  await calibrate('north-1', 0.2);
  assert.deepEqual(await warnings(), []);
  await calibrate('north-1', 0.2, { due_on: '2025-02-10' });
  valueOf(await replaceHardware(api.stores, ADMIN, 'north-1'));
  assert.deepEqual(await warnings(), []);
  assert.ok((await list('north-1')).every(({ ended_at: endedAt }) => endedAt !== null));
});

test('an offset stays with the readings in its own unit when the unit is corrected', async () => {
  const { result } = valueOf(await correctMetricUnit(api.stores, ADMIN, 'south-1', 'temperature', 'K'));
  assert.deepEqual(
    (await list('south-1')).map(({ metric, unit }) => [metric, unit]),
    [[result.stored_before_is_now, 'Cel']],
  );
});

test('the command line records and lists calibrations', async () => {
  const run = (line: string) => runTelltale(['devices', ...line.split(' ')], { DATABASE_URL: api.stores.databaseUrl });
  const form = 'calibrate nowhere-1 temperature --calibrated-on 2025-01-10 --certificate C-7 --due-on 2026-01-10';
  assert.match((await run(`${form} --offset 0,3`)).stderr, /--offset must be a number such as -0\.3/);
  assert.equal((await run(`${form} --offset -0.3`)).code, 0);
  assert.match((await run('calibrations nowhere-1')).stdout, /temperature +-0\.3 +2025-01-10 +2026-01-10 .+ C-7/);
});

test('the command compares the reference with the raw reading, in any unit, and names what it replaces', async () => {
  const run = async (line: string) =>
    await runTelltale(
      `devices calibrate nowhere-1 temperature --calibrated-on 2025-01-10 --certificate C-8 --due-on 2099-01-10 ${line}`.split(
        ' ',
      ),
      { DATABASE_URL: api.stores.databaseUrl },
    );
  const offset = async () => (await list('nowhere-1')).at(-1)?.offset;
  assert.match((await run('--reference 6')).stderr, /no recent reading to compare with: give --reading/);
  assert.match((await run('--reference 6 --offset 1')).stderr, /either --reference or --offset/);
  assert.match((await run('--reference 6 --reading 5 --unit hPa')).stderr, /--unit must fit Cel/);
  await run('--reference 41.9 --reading 41 --unit degF');
  assert.equal(await offset(), 0.5);
  await api.stores.database.query(`UPDATE calibrations SET in_force_from = in_force_from - interval '1 hour'`);
  await region.send({ device: 'nowhere-1', readings: [temperature(Date.now(), 5)] });
  assert.match(
    (await run('--reference 6')).stderr,
    /replaces 0\.5 Cel \(C-8\)\nthe raw reading 5 Cel of 20.* would now read 6; rules use the offset from the probe.s next message\n$/,
  );
  assert.equal(await offset(), 1);
  const large = await run('--offset -3 --json');
  assert.deepEqual([large.code, JSON.parse(large.stdout)], [0, (await list('nowhere-1')).at(-1)]);
  assert.match(large.stderr, /warning: .* could hide an excursion/);
});

test('an offset that is large for the limits is a warning in the response and in health', async () => {
  const warnings = async (offset: number) => {
    const path = '/v1/devices/nowhere-1/calibrations';
    const { body } = await api.ask({ method: 'POST', path, token, body: { ...FORM, offset } });
    await region.project();
    const { findings } = await new HealthMonitor(api.stores).report();
    return [
      devicesApi.calibrate.reply.parse(body).warnings?.length,
      findings.find(({ code }) => code === 'calibration-large')?.level,
    ];
  };
  assert.deepEqual(await warnings(-3), [1, 'warning']);
  assert.deepEqual(await warnings(-0.3), [undefined, undefined]);
});

test('new hardware keeps a calibration on request, and the command offers to restore one that it ends', async () => {
  const run = (line: string) => runTelltale(line.split(' '), { DATABASE_URL: api.stores.databaseUrl });
  const current = async () =>
    (await list('nowhere-1')).filter((each) => each.ended_at === null).map((each) => each.offset);
  await api.ask({
    method: 'POST',
    path: '/v1/devices/nowhere-1/replacements',
    token,
    body: { keep_calibration: true },
  });
  assert.deepEqual(await current(), [-0.3]);
  await api.stores.database.query(`UPDATE devices SET replaced_at = NULL WHERE id = 'nowhere-1'`);
  const offer = /calibration of temperature ends.* telltale (.*)/.exec((await run('devices replace nowhere-1')).stderr);
  assert.deepEqual(await current(), []);
  await run(offer?.[1]?.replaceAll("'", '') ?? '');
  assert.deepEqual(await current(), [-0.3]);
});
