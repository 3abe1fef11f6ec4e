import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { after, before, test } from 'node:test';
import type { Pool } from 'pg';
import { EMBEDDED_DATABASE_BUDGET } from '../../../control/alerting/backtest/database-budget.ts';
import { streamStoredPacksThrottled } from '../../../control/alerting/backtest/stream-stored-packs-throttled.ts';
import { importDevices } from '../../../control/fleet/device-files/import-devices.ts';
import { runPgliteMaintenance } from '../../../runtime/database/database-maintenance.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { assertPackedDayReadsBack } from '../../support/packed-days.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { ClockOffsetTracker } from '../../../services/worker/clocks/clock-offset-tracker.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import { queryPrepared } from '../../../platform/postgres/prepared-query.ts';
import { PositionsStore } from '../../../services/worker/persist/positions-store.ts';
import { MobilePositionUpdater } from '../../../services/worker/project/position-follower.ts';
import { loadRegistryRows } from '../../../services/worker/project/registry-source.ts';
import { packOf, positionReadings } from '../../support/admitted-packs.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { openEmbeddedDatabase, type TestEmbeddedDatabase } from '../../support/embedded-database.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { assertRollupsAgree } from '../../support/rollups.ts';
import { assertGroupsSaveWhatEachReads, storeSeededAlerts } from '../../support/seeded-alerts.ts';
import { sendArrays } from '../../support/sent-arrays.ts';
import { readPositions } from '../../support/stored-positions.ts';
import { assertChunksReadBackExactly } from '../../support/waveforms.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';
import { writeLocalRuntimeInfo } from '../../../platform/config/run-file.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { openScratchFolder } from '../../../testbed/stack/scratch-folder.ts';
import { runTelltale } from '../../support/command-line.ts';
import { standBefore } from '../../support/cut-off-server.ts';
import { realDeadlines } from '../../support/deadlines.ts';
import { eventually } from '../../support/eventually.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const NOW_US = Date.now() * 1000;
/** Three minutes before an hour ends, a while ago. */
const START_US = Math.floor(Date.now() / 3_600_000) * 3_600_000_000 - 180_000_000;

/** Shared by all tests of the embedded database, because opening it costs ten seconds of CPU time. */
let embedded: TestEmbeddedDatabase;
before(async () => {
  embedded = await openEmbeddedDatabase();
});
after(() => embedded[Symbol.asyncDispose]());

test('maintenance vacuums, analyzes and checkpoints the embedded database', async () => {
  const { database } = embedded;
  await database.query(`CREATE TABLE churn AS SELECT n, repeat('x', 1000) FROM generate_series(1, 20000) n`);
  await database.query('DELETE FROM churn WHERE n > 10');
  await database.query('SELECT pg_stat_force_next_flush()');
  const state = `SELECT pg_relation_size('churn') < 1e6 AS vacuumed, EXISTS (SELECT FROM pg_stats WHERE tablename = 'churn') AS analyzed,
                        pg_current_wal_insert_lsn() - redo_lsn < 1e6 AS checkpointed FROM pg_control_checkpoint()`;
  assert.deepEqual((await database.query(state)).rows, [{ vacuumed: false, analyzed: false, checkpointed: false }]);
  await runPgliteMaintenance(database, new AbortController().signal);
  assert.deepEqual((await database.query(state)).rows, [{ vacuumed: true, analyzed: true, checkpointed: true }]);
});

test('connections that share the embedded session prepare no statement', async () => {
  const text = 'SELECT count(*)::int AS prepared FROM pg_prepared_statements WHERE $1';
  const results = await Promise.all([1, 2, 3].map(() => queryPrepared(embedded.database, text, [true])));
  for (const { rows } of results) assert.deepEqual(rows, [{ prepared: 0 }]);
});

/** Longer than a server may take to connect or to answer. Twice this is less than a client may take to log in. */
const BUSY_MS = 25_000;

test('a command waits while the embedded database computes, and while it serves another client', async () => {
  const { server, url } = await standBefore(embedded.database.options.connectionString ?? '');
  await using network = server;
  await using folder = await openScratchFolder(tmpdir(), 'telltale-busy-');
  await writeLocalRuntimeInfo(folder.path, {
    pid: process.pid,
    ingest_url: `http://127.0.0.1:${await findFreePort()}`,
    alerts_url: `ws://127.0.0.1:${await findFreePort()}`,
    redis_url: `redis://127.0.0.1:${await findFreePort()}`,
    database_url: url,
    database_folder: folder.path,
  });
  const other = await embedded.database.connect();
  await other.query('BEGIN');
  using _deadlines = realDeadlines();
  using clock = new ManualClock('setTimeout');
  // While a statement runs, the database's process does not even answer a login.
  network.cutOff = true;
  const listing = runTelltale(['rules', 'list'], { TELLTALE_DEV_DIR: folder.path });
  try {
    const client = await eventually(() => network.open[0] ?? assert.fail('the command has not connected'));
    let sent = '';
    client.on('data', (bytes) => (sent += bytes.toString()));
    clock.advance(BUSY_MS);
    network.cutOff = false;
    await eventually(() => assert.match(sent, /SELECT/));
    clock.advance(BUSY_MS);
  } finally {
    await other.query('COMMIT');
    other.release();
  }
  const { code, stderr } = await listing;
  assert.equal(code, 0, stderr);
});

test('the embedded database keeps positions and clocks as PostgreSQL does', async () => {
  const { database } = embedded;
  await new Registry(database).registerDevices([
    deviceRegistration('fixed', { position: { lat: 0, lon: 19 } }),
    deviceRegistration('mobile', { class: 'mobile' }),
  ]);
  const packs = ['fixed', 'mobile'].map((device) => packOf({ device, readings: positionReadings(NOW_US, 0.1, 19, 7) }));
  const positions = new PositionsStore(database, new PartitionCreator(database));
  const clocks = new ClockOffsetTracker(database);
  for (let delivery = 0; delivery < 2; delivery += 1) {
    const [stray, ...others] = await positions.store(packs);
    assert.deepEqual([stray?.device, Math.round(stray?.distanceM ?? 0), others.length], ['fixed', 11_057, 0]);
    clocks.observe(packs);
    await clocks.flush();
  }
  assert.deepEqual(
    await readPositions(database),
    ['fixed', 'mobile'].map((device) => ({ device, timeUs: NOW_US, lat: 0.1, lon: 19, altM: 7 })),
  );
  await new MobilePositionUpdater(database).check();
  const { devices } = await loadRegistryRows(database, '0');
  assert.deepEqual(devices.get('fixed')?.position, { lat: 0, lon: 19, alt_m: null });
  assert.deepEqual(devices.get('mobile')?.position, { lat: 0.1, lon: 19, alt_m: 7 });
  const { rows } = await database.query('SELECT device_id, offset_ms, samples_ms FROM device_clocks ORDER BY 1');
  assert.deepEqual(
    rows,
    ['fixed', 'mobile'].map((device) => ({ device_id: device, offset_ms: 0, samples_ms: [0, 0] })),
  );
});

test('it rolls up, finds conflicts and names what it refuses as PostgreSQL does', async () => {
  const store = createReadingsStore(embedded.database);
  const pack = packOf({
    device: 'dev-1',
    readings: [numberReading('x', START_US, 1), numberReading('x', START_US + 1, 2)],
  });
  for (let delivery = 0; delivery < 2; delivery += 1) {
    const { stored, conflicts } = await store.store([pack]);
    assert.deepEqual([stored, conflicts.size], [delivery === 0 ? 2 : 0, 0]);
  }
  const { conflicts } = await store.store([
    packOf({ device: 'dev-1', readings: [numberReading('x', START_US + 1, 3)] }),
  ]);
  assert.deepEqual([...conflicts], [[0, [0]]]);
  await assertRollupsAgree(embedded.database);
});

test('it reads arrays that are sent in binary', async () => {
  await sendArrays(embedded.database, 30);
});

test('chunks are stored and read back bit for bit', () => assertChunksReadBackExactly(embedded.database));

const DENSE_DEVICES = Array.from({ length: 15 }, (_, index) => `dense-${index}`);
const METRICS = ['acc_x', 'acc_y', 'acc_z'];
const SAMPLES = 300;
/** A statement occupies the embedded database's only session, and the API's requests wait for it. */
const MAX_ROWS_PER_STATEMENT = 4000;

test('a backtest reads in small statements when dense readings follow an empty day, as in a new demo', async () => {
  await new Registry(embedded.database).registerDevices(DENSE_DEVICES.map((id) => deviceRegistration(id)));
  const store = createReadingsStore(embedded.database);
  const nowUs = Date.now() * 1000;
  for (const device of DENSE_DEVICES) {
    const readings = METRICS.flatMap((metric) =>
      Array.from({ length: SAMPLES }, (_, index) => numberReading(metric, nowUs - index * 100_000, index)),
    );
    await store.store([packOf({ device, readings })]);
  }
  const rowCounts: number[] = [];
  const query = async (text: string, values: unknown[]) => {
    const result = await embedded.database.query(text, values);
    rowCounts.push(result.rows.length);
    return result;
  };
  const packs = streamStoredPacksThrottled(
    { database: { query } as unknown as Pool },
    ADMIN,
    { fromUs: nowUs - 86_400e6, toUs: nowUs + 3600e6 },
    { metrics: METRICS, positions: false, oldestS: 0 },
    EMBEDDED_DATABASE_BUDGET,
  );
  const sizes: number[] = [];
  for await (const { readings } of packs) sizes.push(readings.length);
  assert.deepEqual(
    sizes,
    DENSE_DEVICES.map(() => METRICS.length * SAMPLES),
  );
  assert.ok(Math.max(...rowCounts) <= MAX_ROWS_PER_STATEMENT, `rows per statement: ${rowCounts.join(' ')}`);
});

const IMPORTED_DEVICES = 500;
/** A transaction occupies the embedded database's only session. */
const MAX_PER_TRANSACTION = 50;

test('a table of devices comes into the embedded database, and storing does not wait for it', async () => {
  const { database } = embedded;
  await new Registry(database).registerDevices([deviceRegistration('heard')]);
  const store = createReadingsStore(database);
  const progressSeen = new Set<number | null>();
  const done = new AbortController();
  const storing = (async () => {
    while (!done.signal.aborted) {
      const timeUs = Date.now() * 1000;
      const readings = Array.from({ length: 100 }, (_, index) => numberReading('x', timeUs + index, index));
      await store.store([packOf({ device: 'heard', readings })]);
      progressSeen.add((await database.query(`SELECT FROM devices WHERE id LIKE 'table-%'`)).rowCount);
    }
  })();

  const lines = Array.from(
    { length: IMPORTED_DEVICES },
    (_, index) => `table-${index},Roof ${index},${19 + index / 1e5},-99.1`,
  );
  const { signal } = new AbortController();
  const imported = valueOf(
    (await importDevices({ database }, ADMIN, Buffer.from(['id,name,lat,lon', ...lines].join('\n')), {
      signal,
      shutdown: signal,
      pace: EMBEDDED_DATABASE_BUDGET,
      savedPlan: undefined,
      reportProgress: () => Promise.resolve(),
      savePlan: () => Promise.resolve(),
    })) ?? assert.fail('it was stopped'),
  );
  done.abort();
  await storing;
  assert.equal(imported.added, IMPORTED_DEVICES);
  const { rows } = await database.query<{ count: number }>(
    `SELECT count(*)::int FROM devices WHERE id LIKE 'table-%' GROUP BY xmin::text`,
  );
  assert.ok(
    rows.every(({ count }) => count <= MAX_PER_TRANSACTION),
    JSON.stringify(rows),
  );
  const midway = [...progressSeen].filter((count) => count !== 0 && count !== IMPORTED_DEVICES);
  assert.ok(midway.length >= 2, 'readings were not stored between the transactions');
});

test('the embedded database packs a closed day and returns its space', async () => {
  await assertPackedDayReadsBack(embedded.database);
});

test('on the embedded database, alerts that are saved together get what each gets alone', async () => {
  await using stores = await openWorkerStores();
  await storeSeededAlerts(embedded.database, ['steady', 'calibrated'], 2);
  await assertGroupsSaveWhatEachReads(stores.redis, embedded.database);
});
