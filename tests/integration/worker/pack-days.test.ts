import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { checkHealth } from '../../../cli/system/doctor/health-check.ts';
import { countReceivedReadings } from '../../../platform/postgres/readings/aggregate-series.ts';
import { readRollups } from '../../../platform/postgres/readings/minutes.ts';
import { listSeries, readSeries } from '../../../platform/postgres/readings/read-series.ts';
import { formatTimestamptz, type SeriesFilter } from '../../../platform/postgres/readings/series-query.ts';
import { streamMessages } from '../../../platform/postgres/readings/stream-messages.ts';
import { loadWorkerConfig } from '../../../services/worker/config.ts';
import { createPackingLoop } from '../../../services/worker/retention/packing-loop.ts';
import { chunkPack, evenTimes, noise, rowPack } from '../../../testbed/readings/waveforms.ts';
import { runTelltale } from '../../support/command-line.ts';
import {
  assertPackedDayReadsBack,
  assertSpaceIsReturned,
  bytesOfClosedDay,
  CLOSED_DAY_US,
  dumpMinutes,
  dumpReadings,
  findWaiting,
  holdTransaction,
  minutelyPacks,
  packDays,
} from '../../support/packed-days.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { assertRollupsAgree } from '../../support/rollups.ts';
import { countTableRows } from '../../support/waveforms.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';
import { loadSeriesAs } from '../../../control/fleet/readings/series-views.ts';

test('a packed day reads as before, and its rows take no space', async () => {
  await using stores = await openWorkerStores();
  await assertPackedDayReadsBack(stores.database);
});

test('packing any readings changes no answer of any reader', async () => {
  await using stores = await openWorkerStores();
  const { database } = stores;
  const store = createReadingsStore(database);
  const number = fc.oneof(
    fc.integer().map((n) => n / 100),
    fc.double({ noNaN: true, noDefaultInfinity: true }),
  );
  const message = fc.record({
    gapUs: fc.oneof(fc.constant(60e6), fc.integer({ min: 1, max: 600e6 })),
    samples: fc.constantFrom(1, 1, 1, 2, 5),
    ageUs: fc.constantFrom(0, 0, 59_999_999, 90e6),
    transitUs: fc.constantFrom(1000, -5_000_001, 77, 301e6, 40 * 86_400e6),
    metrics: fc.constantFrom(['a', 'b'], ['a', 'b'], ['a', 'b', 'c'], ['b']),
    value: fc.oneof({ weight: 9, arbitrary: number }, fc.constant('text')),
    hasSum: fc.constantFrom(false, false, false, false, true),
  });
  const time = fc.integer({ min: 0, max: 7200e6 }).map((us) => CLOSED_DAY_US + 86_400e6 - 3600e6 + us);
  const filter: fc.Arbitrary<SeriesFilter> = fc.record(
    {
      fromUs: time,
      toUs: time,
      arrival: fc.record({ fromUs: time, toUs: time }, { requiredKeys: [] }),
      limit: fc.integer({ min: 1, max: 12 }),
      newest: fc.boolean(),
      excludeLate: fc.boolean(),
    },
    { requiredKeys: [] },
  );
  let [run, packed] = [0, 0];
  const history = fc.array(message, { minLength: 60, maxLength: 90 });
  await fc.assert(
    fc.property(history, fc.array(filter, { minLength: 8 }), async (messages, filters) => {
      const device = `dev-${(run += 1)}`;
      let timeUs = CLOSED_DAY_US + 86_400e6 - 3600e6;
      const packs = messages.map(({ gapUs, samples, ageUs, transitUs, metrics, value, hasSum }) => {
        const timesUs = evenTimes(timeUs + gapUs, samples, 7);
        timeUs = timesUs.at(-1)!;
        const envelope = { createdUs: timeUs + ageUs, receivedUs: timeUs + ageUs + transitUs };
        const values = Object.fromEntries(metrics.map((name) => [name, name === 'a' ? () => value : noise]));
        const pack = (hasSum ? rowPack : chunkPack)({ device, timesUs, metrics: values, ...envelope });
        return hasSum ? { ...pack, sum: pack.metric.map((metric) => (metric === 0 ? 1 : null)) } : pack;
      });
      // The second half arrives after the first has been packed, so packed rows interleave.
      for (const half of [0, 1]) {
        await store.store(packs.filter((_, index) => index % 2 === half));
        const series = await loadSeriesAs(database, await listSeries(database, [device]), 'stored');
        const read = async () => {
          const streamed: number[] = [];
          for await (const page of streamMessages(database, series[0]!, 9))
            streamed.push(...page.flatMap(({ timesUs }) => [...timesUs]));
          const range = [filters[0]?.fromUs ?? -Infinity, filters[0]?.toUs ?? Infinity].map(formatTimestamptz);
          return Promise.all([
            Promise.resolve(streamed),
            dumpReadings(database, `(SELECT * FROM all_readings WHERE device_id = '${device}') own`),
            database
              .query<object>(`SELECT r::text FROM readings_between($1, 'a', $2, $3) r`, [device, ...range])
              .then(({ rows }) => rows),
            dumpMinutes(database, 'all_minutes', device),
            readRollups(database, series[0]!, 'minute', [CLOSED_DAY_US / 1000, Date.now()], 50),
            countReceivedReadings(database, series, {}, 60e6),
            ...filters.map((each) => readSeries(database, series, each)),
          ]);
        };
        const before = await read();
        await database.query(`COMMENT ON TABLE readings_p${dayName(0)} IS NULL`);
        await database.query(`COMMENT ON TABLE readings_minute_p${dayName(0)} IS NULL`);
        packed += await packDays(database);
        assert.deepEqual(await read(), before);
      }
    }),
    { numRuns: 5 },
  );
  assert.ok(packed > 300);
  assert.notEqual((await database.query('SELECT FROM minuteless_rows')).rowCount, 0);
});

const dayName = (days: number): string =>
  new Date(CLOSED_DAY_US / 1000 + days * 86_400_000).toISOString().slice(0, 10).replaceAll('-', '');

test('late and repeated readings of a packed day are stored once, and packed later', async () => {
  await using stores = await openWorkerStores();
  const { database } = stores;
  const store = createReadingsStore(database);
  const packs = minutelyPacks('dev', 400);
  await store.store(packs.filter((_, minute) => minute % 2 === 0));
  await assertSpaceIsReturned(database);

  const altered = { ...packs[2]!, value: [packs[2]!.value[0]!, 99] };
  // Its first sample is packed.
  const waveform = chunkPack({ device: 'dev', timesUs: evenTimes(packs[4]!.time_us[0]!, 6), metrics: { t: noise } });
  const { stored, conflicts } = await store.store([altered, waveform, ...packs]);
  assert.deepEqual([stored, [...conflicts]], [405, [[0, [1]]]]);
  const before = await dumpReadings(database);
  assert.equal(before.length, 805);

  assert.equal(await packDays(database), 400);
  assert.equal((await store.store([waveform, ...packs])).stored, 0);
  assert.deepEqual(await dumpReadings(database), before);
  await assertRollupsAgree(database, 'all_minutes');
});

test('a reading that is sent again while its row is being packed is stored once', async () => {
  await using stores = await openWorkerStores();
  const { database } = stores;
  const packs = minutelyPacks('dev', 10);
  await createReadingsStore(database).store(packs);
  let both: Promise<[number, { readonly stored: number }]>;
  {
    await using _held = await holdTransaction(database, 'LOCK packed_ranges');
    const packing = packDays(database);
    await findWaiting(database, 'INTO packed_ranges');
    both = Promise.all([packing, createReadingsStore(database).store(packs)]);
    await findWaiting(database, 'advisory|COPY');
  }
  const [packed, { stored }] = await both;
  assert.deepEqual([packed, stored, (await dumpReadings(database)).length], [20, 0, 20]);
});

test('interrupted packing loses and doubles nothing, and two packers finish it', async () => {
  await using stores = await openWorkerStores();
  const { database } = stores;
  await createReadingsStore(database).store(['a', 'b', 'c', 'd'].flatMap((device) => minutelyPacks(device, 200)));
  const before = await dumpReadings(database);

  assert.equal(await packDays(database, { shouldStop: () => true }), 400);
  assert.deepEqual(await dumpReadings(database), before);
  {
    // Killed after it has deleted rows and inserted their packed form.
    await using _held = await holdTransaction(database, 'LOCK packed_ranges');
    const killed = assert.rejects(packDays(database));
    await database.query('SELECT pg_terminate_backend($1)', [await findWaiting(database, 'INTO packed_ranges')]);
    await killed;
  }
  assert.deepEqual(await dumpReadings(database), before);
  const [first, second] = await Promise.all([packDays(database), packDays(database)]);
  assert.equal(first + second, 1200);
  await assertSpaceIsReturned(database);
  assert.deepEqual(await dumpReadings(database), before);
});

test("a backup's snapshot keeps its rows, and their space is returned after it", async () => {
  await using stores = await openWorkerStores();
  const { database } = stores;
  await createReadingsStore(database).store(minutelyPacks('dev', 500));
  {
    await using backup = await holdTransaction(database, 'SELECT 1');
    assert.equal(await packDays(database), 1000);
    assert.equal((await backup.client.query('SELECT FROM all_readings')).rowCount, 1000);
    assert.ok((await bytesOfClosedDay(database, 'readings')) > 100_000);
  }
  await assertSpaceIsReturned(database);
});

test('commands switch packing, expand packed days without waveforms, and drop them', async () => {
  await using stores = await openWorkerStores();
  const { database } = stores;
  const telltale = (...args: readonly string[]) =>
    runTelltale(args, { DATABASE_URL: stores.databaseUrl, REDIS_URL: stores.server.url });
  const waveform = chunkPack({ device: 'fast', timesUs: evenTimes(CLOSED_DAY_US, 6), metrics: { z: noise } });
  await createReadingsStore(database).store([waveform, ...['a', 'b', 'c'].flatMap((id) => minutelyPacks(id, 50))]);
  const before = await dumpReadings(database);
  assert.equal(await packDays(database), 300);
  assert.match((await telltale('chunks')).stdout, /packed days hold 300 readings/);
  assert.match((await telltale('chunks', 'expand', '--days', '--yes')).stderr, /chunks disable --days/);

  await telltale('chunks', 'disable', '--days');
  assert.match((await telltale('chunks', 'expand', '--days', '--yes')).stderr, /to rows: 300/);
  assert.equal(await packDays(database), 0);
  assert.deepEqual(await dumpReadings(database, 'readings'), before.slice(0, 300));
  assert.equal(await countTableRows(database, 'chunks', 'fast'), 1);
  await assertRollupsAgree(database);

  await telltale('chunks', 'enable', '--days');
  assert.equal(await packDays(database), 300);
  await telltale(
    'retention',
    'drop',
    '--table',
    'readings',
    '--yes',
    '--before',
    new Date().toISOString().slice(0, 10),
  );
  assert.deepEqual(await dumpReadings(database), []);
});

test('health says that packing fails, until it works again', async () => {
  await using stores = await openWorkerStores();
  const { database, redis, log } = stores;
  const config = loadWorkerConfig({ DATABASE_URL: stores.databaseUrl, REDIS_URL: stores.server.url });
  const loop = createPackingLoop({ config, redis, log, leases: { tokenOf: () => 1 } });
  const checkAfterPass = async (): Promise<string> => {
    await loop.pass(new AbortController().signal);
    const checks = await checkHealth(database, stores.server.url, 0);
    return checks.flatMap(({ check, level, found }) => (check === 'chunks' ? `${level}: ${found}` : [])).join();
  };
  assert.equal(await checkAfterPass(), '');
  await database.query('ALTER TABLE chunk_storage RENAME TO hidden');
  const failing = await checkAfterPass().finally(() => database.query('ALTER TABLE hidden RENAME TO chunk_storage'));
  assert.match(failing, /^warning: old readings are not being packed: .*chunk_storage/);
  assert.equal(await checkAfterPass(), '');
});
