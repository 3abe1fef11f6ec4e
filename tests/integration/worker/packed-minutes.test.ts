import assert from 'node:assert/strict';
import { test } from 'node:test';
import pg, { type Pool } from 'pg';
import { loadPeakReadings } from '../../../control/alerting/backtest/load-peaks.ts';
import { POSTGRES_SERVER_BUDGET } from '../../../control/alerting/backtest/database-budget.ts';
import type { RetentionDays } from '../../../control/system/retention/policies.ts';
import { loadIngestStats } from '../../../control/system/statistics/intake-statistics.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { DASHBOARDS } from '../../../generate/monitoring/grafana/dashboard-files.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import { readExtremeReading } from '../../../platform/postgres/readings/extreme-reading.ts';
import { listSeries } from '../../../platform/postgres/readings/read-series.ts';
import { loadWorkerConfig } from '../../../services/worker/config.ts';
import { createPackingLoop } from '../../../services/worker/retention/packing-loop.ts';
import { PartitionRetention } from '../../../services/worker/retention/partition-retention.ts';
import { chunkPack, evenTimes, noise, rowPack } from '../../../testbed/readings/waveforms.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { runTelltale } from '../../support/command-line.ts';
import {
  assertSpaceIsReturned,
  CLOSED_DAY_US,
  dumpMinutes,
  dumpReadings,
  findWaiting,
  holdTransaction,
  minutelyPacks,
  packDays,
} from '../../support/packed-days.ts';
import { dashboardSchema, bindStatement } from '../../support/panel-queries.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { becomeReader } from '../../support/reader-role.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { assertRollupsAgree } from '../../support/rollups.ts';
import { openApi } from '../../support/running-api.ts';
import { unheardObservers } from '../../support/worker-observers.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';
import { loadSeriesAs } from '../../../control/fleet/readings/series-views.ts';

const atMs = (minute: number): number => CLOSED_DAY_US / 1000 + minute * 60_000;
const iso = (minute: number): string => new Date(atMs(minute)).toISOString();
const KEEP_MINUTES = { mayDropMinutes: () => false };

const countStored = async (database: Pool): Promise<number> =>
  (await database.query('SELECT FROM readings_minute')).rowCount ?? NaN;

const telltale = ({ databaseUrl, server }: WorkerStores, ...args: readonly string[]) =>
  runTelltale(args, { DATABASE_URL: databaseUrl, REDIS_URL: server.url });

/** Stores 100 minutes of two metrics and drops their rollups. Returns those. */
async function dropDay(database: Pool): Promise<string[]> {
  await createReadingsStore(database).store(minutelyPacks('dev', 100));
  const minutes = await dumpMinutes(database, 'readings_minute', 'dev');
  await packDays(database);
  assert.deepEqual([minutes.length, await countStored(database)], [200, 0]);
  return minutes;
}

test('charts, reports, statistics, backtests, SQL and Grafana answer as with stored minutes, also with late readings', async () => {
  await using api = await openApi();
  const { database, databaseUrl } = api.stores;
  const token = await api.signInAs({ handle: 'ana', role: 'admin' });
  await new Registry(database).registerDevices([deviceRegistration('dev')]);
  const reader = new pg.Client(databaseUrl);
  await reader.connect();
  await using _reader = { [Symbol.asyncDispose]: () => reader.end() };
  await becomeReader(reader);
  const get = async (path: string) => {
    const { status, body } = await api.ask('GET', `/v1/${path}`, { token });
    assert.equal(status, 200, path);
    return { ...body, generated_at: undefined };
  };
  const variables = new Map(Object.entries({ device: ['dev'], metric: ['t', 'rh'], zone: ['none'] }));
  const panels = ['measurements', 'fleet']
    .flatMap((name) => dashboardSchema.parse(DASHBOARDS[name]).panels.flatMap(({ targets }) => targets))
    .flatMap(({ rawSql = '' }) => (/minute_parts|calibrated_series|calibrated_latest/.test(rawSql) ? rawSql : []));
  assert.equal(panels.length, 3);
  const read = async () => {
    const [series] = await loadSeriesAs(database, await listSeries(database, ['dev']), 'calibrated');
    const range = { fromUs: atMs(0) * 1000, toUs: atMs(1700) * 1000 };
    const rule = thresholdRule({ scope: { metrics: ['t'] } });
    const answers: unknown[] = [
      await get(`devices/dev/readings?from=${iso(1200.5)}&to=${iso(1600.2)}`),
      await get(`devices/dev/readings?from=${iso(20)}&to=${iso(60)}&prefer_raw=true`),
      await get(
        `readings/report?device=dev&from=${iso(0).slice(0, 10)}&to=${iso(1440).slice(0, 10)}&chart=true&time_zone=Asia/Kolkata`,
      ),
      await loadIngestStats(database, {
        device: 'dev',
        zones: null,
        stepsS: [atMs(30) / 1000, atMs(1410) / 1000],
        toS: atMs(1470) / 1000,
      }),
      await loadPeakReadings({ database }, rule, { devices: ['dev'], ...range }, POSTGRES_SERVER_BUDGET),
      await readExtremeReading(database, series!, range, (value) => value),
      await dumpMinutes(reader, 'readings_minute', 'dev'),
    ];
    for (const sql of panels) {
      const { rows } = await reader.query(bindStatement(sql, variables, atMs(1300.5), atMs(1500.001)));
      assert.ok(rows.length >= 2, sql);
      answers.push(rows.map((row) => JSON.stringify(row)).sort());
    }
    return answers;
  };
  const store = createReadingsStore(database);
  // Three readings in some minutes, and one that is too large for a sum.
  const metrics = { t: (us: number, index: number) => (index === 7 ? -1e300 : noise(us)) };
  const extra = rowPack({ device: 'dev', timesUs: evenTimes(atMs(1400.3) * 1000, 60, 30e6), metrics });
  const packs = minutelyPacks('dev', 1600);
  await store.store([...packs.filter((_, minute) => minute % 50 !== 9), extra]);
  await packDays(database, KEEP_MINUTES);
  const before = await read();
  await assertSpaceIsReturned(database, 'readings_minute');
  assert.equal(await countStored(database), 0);
  assert.deepEqual(await read(), before);

  // New minutes, a minute that is packed, and repeated readings.
  await store.store([...packs, rowPack({ device: 'dev', timesUs: [atMs(1350.5) * 1000], metrics: { t: () => 9 } })]);
  await assertRollupsAgree(database, 'all_minutes');
  const late = await read();
  assert.notDeepEqual(late, before);
  await assertSpaceIsReturned(database, 'readings_minute');
  await telltale(api.stores, 'chunks', 'disable', '--minutes');
  await telltale(api.stores, 'chunks', 'expand', '--minutes');
  await assertRollupsAgree(database);
  assert.deepEqual(await read(), late);
});

test('minutes stay for a fast series, for one with other readings in them, and for the last day', async () => {
  await using stores = await openWorkerStores();
  const { database } = stores;
  const slow = (device: string, fromUs: number) =>
    rowPack({ device, timesUs: evenTimes(fromUs, 5, 60e6), metrics: { t: noise } });
  const yesterdayUs = (Math.floor(Date.now() / DAY_MS) - 1) * 86_400e6;
  await createReadingsStore(database).store([
    ...evenTimes(CLOSED_DAY_US, 11, 1000e6).map((us) =>
      rowPack({ device: 'fast', timesUs: evenTimes(us, 1000, 1e6), metrics: { t: () => 1 } }),
    ),
    chunkPack({ device: 'mixed', timesUs: evenTimes(CLOSED_DAY_US + 1e6, 6), metrics: { t: noise } }),
    ...[slow('mixed', CLOSED_DAY_US), slow('slow', CLOSED_DAY_US), slow('recent', yesterdayUs)],
  ]);
  assert.equal(await packDays(database, { endedByMs: yesterdayUs / 1000 + DAY_MS }), 11_015);
  const { rows } = await database.query('SELECT device_id, count(*)::int FROM readings_minute GROUP BY 1 ORDER BY 1');
  assert.deepEqual(rows.map(Object.values), [
    ['fast', 184],
    ['mixed', 5],
    ['recent', 5],
  ]);
  await assertRollupsAgree(database, 'all_minutes');
});

test('interrupted dropping loses and doubles no minute, nor does a reading that arrives meanwhile', async () => {
  await using stores = await openWorkerStores();
  const { database } = stores;
  const store = createReadingsStore(database);
  await store.store(minutelyPacks('dev', 100));
  await packDays(database, KEEP_MINUTES);
  const lock = (minute: number) => `SELECT FROM readings_minute WHERE time = '${iso(minute)}' FOR UPDATE`;
  {
    await using _held = await holdTransaction(database, lock(99));
    const killed = assert.rejects(packDays(database));
    await database.query('SELECT pg_terminate_backend($1)', [await findWaiting(database, 'differing')]);
    await killed;
  }
  await assertRollupsAgree(database, 'all_minutes');
  let both: Promise<unknown>;
  {
    await using _held = await holdTransaction(database, lock(0));
    const dropping = packDays(database);
    await findWaiting(database, 'differing');
    both = Promise.all([
      dropping,
      store.store([rowPack({ device: 'dev', timesUs: [atMs(99.5) * 1000], metrics: { t: noise } })]),
    ]);
    await findWaiting(database, 'advisory');
  }
  await both;
  await assertRollupsAgree(database, 'all_minutes');
  assert.equal(await countStored(database), 1);
});

test('minutes outlive their readings by a later setting or a command, and expire before them', async () => {
  const retain = ({ database }: WorkerStores, days: RetentionDays) =>
    new PartitionRetention(database, new PartitionCreator(database), days, unheardObservers()).check(Date.now());
  const dropByHand = (stores: WorkerStores, table: string) =>
    telltale(stores, 'retention', 'drop', '--table', table, '--yes', '--before', iso(2880).slice(0, 10));
  const readings = { readings: 2, packed_readings: 2 };
  for (const deleteReadings of [
    // Every worker applies retention.
    (stores: WorkerStores) => Promise.all([retain(stores, readings), retain(stores, readings)]),
    (stores: WorkerStores) => dropByHand(stores, 'readings'),
  ]) {
    await using stores = await openWorkerStores();
    const minutes = await dropDay(stores.database);
    await deleteReadings(stores);
    assert.deepEqual(await dumpReadings(stores.database), []);
    assert.deepEqual(await dumpMinutes(stores.database, 'readings_minute', 'dev'), minutes);
  }
  await using stores = await openWorkerStores();
  await dropDay(stores.database);
  await retain(stores, { readings_minute: 2 });
  assert.deepEqual(await dumpMinutes(stores.database, 'all_minutes', 'dev'), []);
  await telltale(stores, 'chunks', 'disable', '--days');
  assert.match((await telltale(stores, 'chunks', 'expand', '--days', '--yes')).stderr, /to rows: 200/);
  assert.equal(await countStored(stores.database), 0);
});

test('a worker drops minutes only after the opt-in, and if they expire with the readings', async () => {
  await using stores = await openWorkerStores();
  const { database, redis, log } = stores;
  await database.query('UPDATE chunk_storage SET drop_minutes = NULL');
  await createReadingsStore(database).store(minutelyPacks('dev', 10));
  const countAfterPass = async (settings: Record<string, string> = {}): Promise<number> => {
    const config = loadWorkerConfig({ DATABASE_URL: stores.databaseUrl, REDIS_URL: stores.server.url, ...settings });
    const loop = createPackingLoop({ config, redis, log, leases: { tokenOf: () => 1 } });
    for (const _ of ['start', 'pack']) await loop.pass(new AbortController().signal);
    return await countStored(database);
  };
  await telltale(stores, 'chunks', 'enable', '--days');
  assert.equal(await countAfterPass(), 20);
  assert.match((await telltale(stores, 'chunks', '--json')).stdout, /"readings": ?20,\s*"drops_minutes": ?false/);
  await telltale(stores, 'chunks', 'enable', '--minutes');
  assert.match((await telltale(stores, 'chunks', 'expand', '--minutes')).stderr, /chunks disable --minutes/);
  assert.equal(await countAfterPass({ TELLTALE_WORKER_KEEP_READINGS_DAYS: '30' }), 20);
  const equal = { TELLTALE_WORKER_KEEP_READINGS_DAYS: '30', TELLTALE_WORKER_KEEP_MINUTES_DAYS: '30' };
  assert.equal(await countAfterPass(equal), 0);
});

test('a time filter on all_readings decodes no values of other days, and minutes_between does not read those days', async () => {
  await using stores = await openWorkerStores();
  const { database } = stores;
  await createReadingsStore(database).store(minutelyPacks('dev', 1540).slice(1240));
  await packDays(database);
  const explain = async (sql: string): Promise<string> =>
    (await database.query<object>(`EXPLAIN (ANALYZE, VERBOSE, COSTS OFF, TIMING OFF) ${sql}`)).rows
      .flatMap(Object.values)
      .join('\n');
  const plan = await explain(`SELECT value FROM all_readings WHERE device_id = 'dev' AND time >= '${iso(1440)}'`);
  // The rows of the nodes that compute a value from its bits.
  const decoding = [...plan.matchAll(/actual rows=(\d+)\S* loops=(\d+)\)\n *Output: .*divisor/g)];
  assert.equal(Math.max(...decoding.map(([, rows, loops]) => Number(rows) * Number(loops))), 200, plan);
  const minutes = await explain(`SELECT * FROM minutes_between('dev', 1, '${iso(1440)}', '${iso(1500)}')`);
  assert.deepEqual(
    [...new Set(minutes.match(/(?<=packed_readings_p)\d{8}/g))],
    [iso(1440).slice(0, 10).replaceAll('-', '')],
  );
});
