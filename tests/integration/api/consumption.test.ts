import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';
import * as fc from 'fast-check';
import { addedRestartSchema, consumptionSchema } from '../../../contracts/api/consumption.ts';
import { sensorTilesSchema } from '../../../contracts/api/overview.ts';
import { reportSchema } from '../../../contracts/api/records.ts';
import { loadRestarts } from '../../../control/fleet/meters/restarts.ts';
import { evaluateRate, RATE } from '../../../core/detection/kinds/rate.ts';
import { DAY_MS, DAY_S, HOUR_MS, MINUTE_MS } from '../../../core/time/units.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { packOf } from '../../support/admitted-packs.ts';
import { runTelltale } from '../../support/command-line.ts';
import { planRollbackTo } from '../../support/compat/rollback-plan.ts';
import { consumptionLimit } from '../../support/consumption-limit.ts';
import { GatewayClient, heardSensor } from '../../support/gateway-client.ts';
import { expectConsumption, meterEvent, playMeter, type SentReading } from '../../support/meter-histories.ts';
import { packDays } from '../../support/packed-days.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { addRestart } from '../../../control/fleet/meters/add-restart.ts';
import { ADMIN, resultOf } from '../../../testbed/registry/control.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';

let api: RunningApi;
let token: string;
before(async () => {
  api = await openApi();
  token = await api.signInAs({ handle: 'root', role: 'admin' });
});
after(() => api[Symbol.asyncDispose]());

const iso = (ms: number): string => new Date(ms).toISOString();
const ask = (method: string, path: string, body?: object) => api.ask(method, path, { token, body });
const telltale = (...args: string[]) =>
  runTelltale(args, { DATABASE_URL: api.stores.databaseUrl, REDIS_URL: api.stores.server.url });

type Sent = Pick<SentReading, 'atMs' | 'value'>;

async function store(device: string, sent: readonly Sent[], metric = 'water', unit = 'm3'): Promise<void> {
  if (sent.length === 0) return;
  const readings = sent.map(({ atMs, value }) => numberReading(metric, atMs * 1000, value, unit));
  await createReadingsStore(api.stores.database).store([packOf({ device, readings })]);
}

const toSent = (readings: Record<string, number>): Sent[] =>
  Object.entries(readings).map(([at, value]) => ({ atMs: Date.parse(at), value }));
const register = (device: string) => new Registry(api.stores.database).registerDevices([deviceRegistration(device)]);

async function addMeter(device: string, readings: Record<string, number>, metric?: string, unit?: string) {
  await register(device);
  await store(device, toSent(readings), metric, unit);
}

async function consumption(device: string, query: Record<string, string>, metric = 'water') {
  const path = `/v1/devices/${device}/metrics/${metric}/consumption?${new URLSearchParams(query).toString()}`;
  const { status, body } = await ask('GET', path);
  assert.equal(status, 200, JSON.stringify(body));
  return consumptionSchema.parse(body);
}

const assertClose = (actual: number | null, expected: number | null, what: string): void =>
  assert.ok(Math.abs((actual ?? 0) - (expected ?? 0)) < 1e-3, `${what}: ${actual} instead of ${expected}`);

/** New York's clocks go back on 2 November. */
const START_MS = Date.parse('2025-10-31T09:11:00Z');

async function playHistory(device: string, sent: readonly SentReading[]): Promise<void> {
  const path = `/v1/devices/${device}`;
  await register(device);
  await store(
    device,
    sent.filter(({ kind }) => kind !== 'late'),
  );
  for (const [index, { atMs, kind }] of sent.entries()) {
    if (kind === 'new-meter')
      resultOf(await addRestart(api.stores, ADMIN, { id: device, metric: 'water' }, { at: iso(atMs) }));
    if (kind !== 'void' || sent[index - 1]?.kind === 'void') continue;
    const last = sent.find((_, place) => place >= index && sent[place + 1]?.kind !== 'void');
    await ask('POST', `${path}/voids`, { metric: 'water', from: iso(atMs), to: iso(last!.atMs + 1), reason: 'Wrong' });
  }
}

async function assertPeriods(device: string, sent: readonly SentReading[], timeZone: string): Promise<void> {
  const range = { from: '2025-10-30', to: iso(sent.at(-1)!.atMs + DAY_MS).slice(0, 10), time_zone: timeZone };
  const wall = new Intl.DateTimeFormat('sv-SE', { timeZone, dateStyle: 'short', timeStyle: 'short' });
  for (const [per, start] of Object.entries({ hour: /:00$/, day: / 00:00$/, month: /-01 00:00$/ })) {
    const { items, consumption: total } = await consumption(device, { ...range, per });
    for (const [index, item] of items.entries()) {
      const expected = expectConsumption(sent, Date.parse(item.from), Date.parse(item.to));
      const what = `the ${per} from ${item.from} in ${timeZone}`;
      assertClose(item.consumption, expected.consumption, what);
      assert.equal(item.estimated, expected.estimated, what);
      if (index === 0) continue;
      assert.match(wall.format(Date.parse(item.from)), start);
      assert.equal(item.from, items[index - 1]?.to);
    }
    assertClose(
      items.reduce((sum, item) => sum + (item.consumption ?? 0), 0),
      total,
      `the sum per ${per}`,
    );
    assertClose(total, expectConsumption(sent, 0, Infinity).consumption, `the total per ${per}`);
  }
  // A range on its own must not depend on what lies outside it.
  const day = await consumption(device, { from: '2025-11-02', to: '2025-11-02', time_zone: timeZone });
  const [{ from, to } = assert.fail('no day')] = day.items;
  assert.equal(Date.parse(to) - Date.parse(from), (timeZone === 'America/New_York' ? 25 : 24) * HOUR_MS);
  assertClose(day.consumption, expectConsumption(sent, Date.parse(from), Date.parse(to)).consumption, 'a single day');
}

/** A bar has a step up to an hour later than it happened, and the limit thins its samples to 45 minutes. */
async function assertLimitAgrees(device: string, sent: readonly SentReading[]): Promise<void> {
  const { items } = await consumption(device, { per: 'hour', from: '2025-10-30', to: iso(sent.at(-1)!.atMs + DAY_MS) });
  const barsIn = (fromMs: number, toMs: number): number =>
    items
      .filter(({ from, to }) => Date.parse(from) >= fromMs && Date.parse(to) <= toMs)
      .reduce((sum, item) => sum + (item.consumption ?? 0), 0);
  const restarts = (await loadRestarts(api.stores.database, [device])).get(device);
  const rule = consumptionLimit({ above: 500, per: 'day' });
  let state = RATE.initialState(false);
  for (const { atMs, value, kind } of sent.filter((each) => each.kind !== 'void')) {
    const evaluation = evaluateRate(rule, state, { device, metric: 'water', timeUs: atMs * 1000, value }, { restarts });
    ({ state } = evaluation);
    if (kind === 'dropout' || value === 0) continue;
    const used = (evaluation.measured?.computedValue ?? NaN) * DAY_S;
    const least = barsIn(atMs - 22 * HOUR_MS, atMs);
    const most = barsIn(atMs - 26 * HOUR_MS, atMs + 2 * HOUR_MS);
    assert.ok(least - 1e-3 <= used && used <= most + 1e-3, `${used} at ${iso(atMs)} is not ${least} to ${most}`);
  }
}

test('hours, days, months and the limit agree with a plain oracle, also for packed days', async () => {
  let count = 0;
  const events = fc.array(meterEvent, { minLength: 14, maxLength: 20 });
  await fc.assert(
    fc.property(events, fc.boolean(), async (history, isPacked) => {
      const device = `history-${(count += 1)}`;
      const sent = playMeter(START_MS, history);
      await playHistory(device, sent);
      if (isPacked) await packDays(api.stores.database);
      await store(
        device,
        sent.filter(({ kind }) => kind === 'late'),
      );
      for (const timeZone of ['America/New_York', 'Asia/Kolkata']) await assertPeriods(device, sent, timeZone);
      await assertLimitAgrees(device, sent);
    }),
    { numRuns: Number(process.env['TELLTALE_TEST_RUNS'] ?? 8), endOnFailure: true },
  );
});

test("Home, a report, the API and the command give the same consumption, in the installation's time zone", async () => {
  await telltale('public-page', 'set', '--time-zone', 'Asia/Kolkata');
  const nowMs = Date.now();
  const midnightMs = Math.floor((nowMs + 330 * MINUTE_MS) / DAY_MS) * DAY_MS - 330 * MINUTE_MS;
  const today = iso(midnightMs + DAY_MS / 2).slice(0, 10);
  const kWh = (amount: number): number => amount * 3.6e6;
  const readings = { [iso(midnightMs - 2 * MINUTE_MS)]: kWh(48_290), [iso(midnightMs - MINUTE_MS)]: kWh(48_297.6) };
  await addMeter('mains', { ...readings, [iso(midnightMs)]: kWh(48_328.7) }, 'energy', 'J');
  await store('mains', [{ atMs: midnightMs, value: 3 }], 'tank_level');

  const found = await consumption('mains', { from: today, to: today }, 'energy');
  assert.deepEqual([found.time_zone, found.consumption, found.display_unit], ['Asia/Kolkata', kWh(31.1), 'kWh']);
  const tiles = sensorTilesSchema.parse((await ask('GET', '/v1/overview/sensors?text=mains')).body);
  assert.deepEqual(
    tiles.items[0]?.metrics.map(({ name, counter, today: amount }) => [name, counter, amount]),
    [
      ['energy', true, kWh(31.1)],
      ['tank_level', undefined, undefined],
    ],
  );
  const query = `device=mains&from=${today}&to=${today}&time_zone=Asia/Kolkata&watched=true`;
  const report = reportSchema.parse((await ask('GET', `/v1/readings/report?${query}`)).body);
  assert.deepEqual(
    report.devices[0]?.meters?.map(({ days }) => days),
    [[{ date: today, consumption: kWh(31.1), estimated: false }]],
  );
  const range = ['--from', today, '--to', today];
  assert.deepEqual(JSON.parse((await telltale('consumption', 'mains', 'energy', ...range, '--json')).stdout), found);
  assert.match(
    (await telltale('consumption', 'mains', 'energy', ...range)).stdout,
    new RegExp(`^${today} +31.1 +kWh`, 'm'),
  );
  await telltale('public-page', 'set', '--time-zone', 'UTC');
});

test('a person marks a counter over what its sensor announces, and that beats the guess', async () => {
  const gateway = await GatewayClient.enrol(api, 'cellar');
  await gateway.announce(heardSensor('rain'));
  await ask('POST', '/v1/gateways/cellar/adoptions', { sensor: 'rain' });
  await store('rain', [{ atMs: Date.now(), value: 5 }], 'collected', 'l');
  const path = '/v1/devices/rain/metrics/collected';
  const isCounter = async (change: object) => (await ask('PATCH', path, change)).body['counter'] === true;
  assert.equal(await isCounter({}), false);
  const { body } = await gateway.sync({
    descriptions: [{ device: 'rain', metric: 'collected', unit: 'l', counter: true }],
  });
  assert.partialDeepStrictEqual(body['adopted'], [{ counters: { collected: true } }]);
  assert.deepEqual([await isCounter({}), await isCounter({ counter: false })], [true, false]);
  assert.match((await telltale('consumption', 'rain', 'collected')).stderr, /not marked as a counter/);
  assert.match(JSON.stringify(await planRollbackTo('0.7.0', api.stores.database)), /marked as counters/);
  assert.equal(await isCounter({ counter: null }), true);
});

test('a new meter is found from a time nearby, and the replacement of a device is one too', async () => {
  const day = { from: '2025-03-01', to: '2025-03-01' };
  await addMeter('swapped', {
    '2025-03-01T09:50:00Z': 100,
    '2025-03-01T10:00:00Z': 101,
    '2025-03-01T10:10:00Z': 9000,
    '2025-03-01T10:20:00Z': 9002,
    '2025-03-01T10:50:00Z': 9005,
  });
  assert.equal((await consumption('swapped', day)).consumption, 8905);
  const { body } = await ask('POST', '/v1/devices/swapped/metrics/water/restarts', { at: '2025-03-01T10:45:00Z' });
  const added = addedRestartSchema.parse(body);
  assert.deepEqual([added.old_meter?.value, added.new_meter?.value], [101, 9000]);
  assert.equal((await consumption('swapped', day)).consumption, 6);
  const undone = await ask('DELETE', `/v1/devices/swapped/metrics/water/restarts?at=${added.at}`);
  assert.equal(undone.status, 204, JSON.stringify(undone.body));
  assert.equal((await consumption('swapped', day)).consumption, 8905);
  // Without a time, even a recent jump is a burst.
  await store('swapped', [
    { atMs: Date.now() - MINUTE_MS, value: 9005 },
    { atMs: Date.now() - 1000, value: 900_000 },
  ]);
  const printed = await runTelltale(['metrics', 'new-meter', 'swapped', 'water'], {
    DATABASE_URL: api.stores.databaseUrl,
  });
  assert.match(printed.stderr, /from 900000 m3 .* to the next reading is not counted/);

  const gateway = await GatewayClient.enrol(api, 'shaft');
  await gateway.announce(heardSensor('old'), heardSensor('new'));
  await ask('POST', '/v1/gateways/shaft/adoptions', { sensor: 'old', device: 'flat' });
  await store(
    'flat',
    [10, 12].map((value, index) => ({ atMs: Date.now() - 2000 + index, value })),
  );
  const replaced = await ask('POST', '/v1/gateways/shaft/adoptions', { sensor: 'new', device: 'flat', resume: true });
  assert.equal(replaced.status, 200, JSON.stringify(replaced.body));
  await store(
    'flat',
    [700, 703].map((value, index) => ({ atMs: Date.now() + 1 + index, value })),
  );
  assert.equal((await consumption('flat', { to: iso(Date.now() + MINUTE_MS) })).consumption, 5);

  // Release 0.7.0 left only the audit entry of a replacement.
  const [up = '', down = ''] = (await readFile('sql/migrations/0102_meters.sql', 'utf8')).split('-- Down Migration');
  await api.stores.database.query(`${down}; ${up}`);
  assert.equal((await consumption('flat', { to: iso(Date.now() + MINUTE_MS) })).consumption, 5);
});

test('a merged metric continues the meter, and expired readings make a reset an estimate', async () => {
  await addMeter('renamed', { '2024-05-01T09:10:00Z': 100, '2024-05-01T10:10:00Z': 104 }, 'watre');
  const later = { '2024-05-01T11:10:00Z': 110, '2024-05-01T11:20:00Z': 1, '2024-05-01T12:10:00Z': 4 };
  await store('renamed', toSent(later));
  await ask('PATCH', '/v1/devices/renamed/metrics/watre', { merged_into: 'water' });
  const day = { from: '2024-05-01', to: '2024-05-01' };
  assert.partialDeepStrictEqual(await consumption('renamed', day), { consumption: 13, estimated: false });
  await api.stores.database.query(`DELETE FROM readings WHERE device_id = 'renamed'`);
  assert.partialDeepStrictEqual(await consumption('renamed', day), { consumption: 13, estimated: true });
});

test('a dropout to a lower value is ignored also by a day that begins within it', async () => {
  const values = [1000, 1001, 900, 900, 900, 900, 1006, 1008];
  const startMs = Date.parse('2025-04-01T19:10:00Z');
  await addMeter('glitch', Object.fromEntries(values.map((value, hour) => [iso(startMs + hour * HOUR_MS), value])));
  const both = await consumption('glitch', { from: '2025-04-01', to: '2025-04-02' });
  const second = await consumption('glitch', { from: '2025-04-02', to: '2025-04-02' });
  assert.deepEqual([both.consumption, both.items[1]?.consumption, second.consumption], [8, 4, 4]);
});

test('bad requests are refused with their cause', async () => {
  await addMeter('asked', { '2025-03-01T09:50:00Z': 100 });
  for (const [query, cause] of [
    ['water/consumption?per=week', /per/],
    ['water/consumption?per=hour&from=2025-01-01&to=2025-03-01', /longer than 31 days/],
    ['water/consumption?from=2025-03-02&to=2025-03-01', /must be later than from/],
    ['water/consumption?from=2999-01-01', /is in the future/],
    ['water/consumption?to=0001-01-01T00:00:00Z', /2000 or later/],
    ['water/consumption?time_zone=Mars/Olympus', /not the name of a time zone/],
    ['gas/consumption', /has no metric gas: it has water/],
  ] as const) {
    const { status, body } = await ask('GET', `/v1/devices/asked/metrics/${query}`);
    assert.ok(status >= 400 && status < 500, `${query}: ${status}`);
    assert.match(JSON.stringify(body), cause);
  }
  assert.equal((await consumption('asked', { per: 'month', to: '9999-12-31' })).items.length, 12);
});
