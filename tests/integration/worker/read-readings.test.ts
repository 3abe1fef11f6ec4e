import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import * as fc from 'fast-check';
import type { QueryResult } from 'pg';
import { countReceivedReadings, readSeriesBuckets } from '../../../platform/postgres/readings/aggregate-series.ts';
import {
  listSeries,
  readLatestReadings,
  readSeries,
  type NamedSeries,
  type SeriesAs,
  type SeriesReading,
} from '../../../platform/postgres/readings/read-series.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { streamReadings } from '../../../platform/postgres/readings/stream-readings.ts';
import { chunkPack, evenTimes, noise, rowPack, type Waveform } from '../../../testbed/readings/waveforms.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';
import { loadSeriesAs } from '../../../control/fleet/readings/series-views.ts';

const SECOND_US = 1_000_000;
const START_US = Math.floor(Date.now() / 86_400_000) * 86_400e6 - 100 * SECOND_US;
const at = (seconds: number): number => START_US + seconds * SECOND_US;
/** Integers, so that sums do not depend on the order of addition. */
const counts = (us: number): number => Math.round(noise(us) * 1e4);

/** Across midnight: short and long chunks that interleave, rows between them, and late, held and non-numeric readings. */
const MESSAGES: readonly Waveform[] = [
  ...Array.from({ length: 20 }, (_, index) => ({
    timesUs: evenTimes(at(index * 10), index % 5 === 3 ? 3 : 10, SECOND_US),
    metrics: { x: counts, y: counts },
  })),
  { timesUs: evenTimes(at(55.5), 5, 15 * SECOND_US), metrics: { x: counts }, createdUs: at(140) },
  { timesUs: evenTimes(at(20.25), 8, 7 * SECOND_US), metrics: { y: counts, x: counts }, receivedUs: at(500) },
  { timesUs: evenTimes(at(90.75), 5, 9 * SECOND_US), metrics: { x: () => 'clipped', z: counts } },
].flatMap((message) => ['dev-1', 'dev-2'].map((device) => ({ ...message, device })));

function expectedReadings({ device, name }: NamedSeries): SeriesReading[] {
  return MESSAGES.filter((message) => message.device === device && name in message.metrics)
    .flatMap(({ timesUs, metrics, createdUs = timesUs.at(-1)!, receivedUs = createdUs }) =>
      timesUs.map((timeUs, index) => {
        const held = receivedUs !== createdUs;
        const late = held || createdUs - timeUs > 60 * SECOND_US;
        return { timeUs, value: metrics[name]!(timeUs, index), sum: null, receivedUs, late, held };
      }),
    )
    .sort((a, b) => a.timeUs - b.timeUs);
}

let stores: WorkerStores;
let series: SeriesAs<'stored'>[];
before(async () => {
  stores = await openWorkerStores();
  // dev-2 has the same readings as dev-1, but only rows.
  await createReadingsStore(stores.database).store(
    MESSAGES.map((each) => (each.device === 'dev-1' ? chunkPack : rowPack)(each)),
  );
  series = await loadSeriesAs(stores.database, await listSeries(stores.database, ['dev-1', 'dev-2']), 'stored');
});
after(() => stores[Symbol.asyncDispose]());

const timeArbitrary = fc.option(
  fc.integer({ min: -20, max: 840 }).map((quarters) => at(quarters / 4)),
  { nil: undefined },
);
const rangeArbitrary = fc.record({ fromUs: timeArbitrary, toUs: timeArbitrary });
const isWithin = (
  us: number,
  { fromUs = -Infinity, toUs = Infinity }: { fromUs?: number | undefined; toUs?: number | undefined },
) => us >= fromUs && us < toUs;

test('every filter and limit selects the same readings from chunks and rows', async () => {
  const filters = fc.record(
    {
      fromUs: timeArbitrary,
      toUs: timeArbitrary,
      arrival: rangeArbitrary,
      limit: fc.integer({ min: 1, max: 40 }),
      newest: fc.boolean(),
      excludeLate: fc.boolean(),
      numbersOnly: fc.boolean(),
    },
    { requiredKeys: [] },
  );
  await fc.assert(
    fc.property(filters, async (filter) => {
      const expected = series.map((each) => {
        const matching = expectedReadings(each).filter(
          ({ timeUs, receivedUs, late, value }) =>
            isWithin(timeUs, filter) &&
            isWithin(receivedUs, filter.arrival ?? {}) &&
            !(late && filter.excludeLate === true) &&
            (typeof value === 'number' || filter.numbersOnly !== true),
        );
        return filter.newest === true ? matching.slice(-(filter.limit ?? Infinity)) : matching.slice(0, filter.limit);
      });
      assert.deepEqual(await readSeries(stores.database, series, filter), expected);
    }),
    { numRuns: 200 },
  );
});

test('buckets and arrival counts are the same from chunks and rows', async () => {
  await fc.assert(
    fc.property(rangeArbitrary, async (range) => {
      const [chunked, rows] = [series.slice(0, 3), series.slice(3)];
      const query = { ...range, originUs: at(3), widthUs: 7 * SECOND_US };
      const buckets = await readSeriesBuckets(stores.database, chunked, query);
      assert.deepEqual(buckets, await readSeriesBuckets(stores.database, rows, query));
      const expected = chunked.flatMap(expectedReadings).filter(({ timeUs }) => isWithin(timeUs, range));
      const sum = expected.reduce((total, { value }) => total + (typeof value === 'number' ? value : 0), 0);
      assert.equal(
        buckets.flat().reduce((total, bucket) => total + bucket.sum, 0),
        sum,
      );
      const timely = expected.filter(({ late, receivedUs, timeUs }) => !late && receivedUs - timeUs < 5 * SECOND_US);
      for (const each of [chunked, rows]) {
        const arrivals = await countReceivedReadings(stores.database, each, range, 5 * SECOND_US);
        assert.deepEqual(arrivals, { readings: expected.length, timely: timely.length });
      }
    }),
    { numRuns: 25 },
  );
});

test('a stream returns all series in time order, in batches no larger than its buffer', async () => {
  const range = { fromUs: at(4.5), toUs: at(191) };
  const batches = [];
  for await (const batch of streamReadings(stores.database, series, { ...range, bufferReadings: 100 }))
    batches.push(batch);
  const expected = series
    .flatMap((each) => expectedReadings(each).map((reading) => ({ series: each, ...reading })))
    .filter(({ timeUs }) => isWithin(timeUs, range))
    .sort((a, b) => a.timeUs - b.timeUs);
  assert.deepEqual(batches.flat(), expected);
  assert.ok(Math.max(...batches.map(({ length }) => length)) <= 150);
});

test('reading a minute or the newest value touches no more pages with ten times the history', async () => {
  const store = createReadingsStore(stores.database);
  const storeSeconds = async (from: number, to: number): Promise<void> => {
    const packs = Array.from({ length: to - from }, (_, index) =>
      chunkPack({ device: 'long', metrics: { x: noise }, timesUs: evenTimes(at(200 + from + index), 100) }),
    );
    await store.store(packs);
  };
  await store.store([rowPack({ device: 'long', metrics: { slow: noise }, timesUs: [at(150)] })]);
  let pages = 0;
  const explaining = {
    query: async (sql: string, values: unknown[]): Promise<QueryResult> => {
      const { rows } = await stores.database.query<{ 'QUERY PLAN': [{ Plan: Record<string, number> }] }>(
        `EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ${sql}`,
        values,
      );
      const plan = rows[0]!['QUERY PLAN'][0].Plan;
      pages += plan['Shared Hit Blocks']! + plan['Shared Read Blocks']!;
      return await stores.database.query(sql, values);
    },
  } as Queryable;
  const measure = async (): Promise<number[]> => {
    const keys = await loadSeriesAs(stores.database, await listSeries(stores.database, ['long']), 'stored');
    const reads = [
      () => readSeries(explaining, keys, { fromUs: at(500), toUs: at(560) }),
      () => readLatestReadings(explaining, keys),
      () => readSeries(explaining, keys, { limit: 1000 }),
      () =>
        explaining.query('SELECT count(*) FROM readings_between($1, $2, to_timestamp($3), to_timestamp($3 + 60))', [
          'long',
          'x',
          at(500) / 1e6,
        ]),
    ];
    const counted = [];
    for (const read of reads) {
      pages = 0;
      await read();
      counted.push(pages);
    }
    return counted;
  };
  await storeSeconds(0, 1000);
  const short = await measure();
  await storeSeconds(1000, 10_000);
  const long = await measure();
  assert.ok(
    long.every((each, index) => each <= 1.5 * short[index]!),
    `${short.join()} pages, then ${long.join()}`,
  );
});
