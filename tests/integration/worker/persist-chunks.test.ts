import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { Pool } from 'pg';
import { serialiseAdmittedPack, parseAdmittedPack, type AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { expandChunks } from '../../../core/telemetry/chunk/pack-columns.ts';
import { listPartitions } from '../../../platform/postgres/partitioned-tables.ts';
import type { StoreReadingsResult } from '../../../services/worker/persist/readings-store.ts';
import { chunkPack, evenTimes, noise, rowPack, type Waveform } from '../../../testbed/readings/waveforms.ts';
import { appendEntry } from '../../support/admitted-packs.ts';
import {
  createPersistGroups,
  createPersisting,
  createReadingsStore,
  persistAll,
  readDeadLetters,
} from '../../support/persisting.ts';
import { assertRollupsAgree } from '../../support/rollups.ts';
import { countRows, readStoredRows } from '../../support/stored-rows.ts';
import { assertChunksReadBackExactly, countTableRows } from '../../support/waveforms.ts';
import { openWorkerStores, SHARD_COUNT } from '../../support/worker-stores.ts';

const MIDNIGHT_US = Math.floor(Date.now() / 86_400_000) * 86_400e6;
const AXES = { x: noise, y: (us: number) => noise(us + 1), z: (us: number) => noise(us + 2) };

/** The conflicting readings as "position in the batch, metric, time". */
function describeConflicts(packs: readonly AdmittedPack[], { conflicts }: StoreReadingsResult): string[] {
  return [...conflicts]
    .flatMap(([position, indexes]) => {
      const pack = expandChunks(packs[position]!);
      return indexes.map((index) => `${position} ${pack.metrics[pack.metric[index]!]} ${pack.time_us[index]}`);
    })
    .sort();
}

const countByTable = async (database: Pool, device: string) => ({
  chunks: await countTableRows(database, 'chunks', device),
  rows: await countTableRows(database, 'readings', device),
});

test('values and times of every encoding read back bit for bit, in TypeScript and in SQL', async () => {
  await using stores = await openWorkerStores();
  await assertChunksReadBackExactly(stores.database);
});

test('any mix of chunks and rows stores the same readings and finds the same conflicts as rows alone', async () => {
  await using stores = await openWorkerStores();
  const [store, model] = [createReadingsStore(stores.database), createReadingsStore(stores.database)];
  const message = fc.record({
    start: fc.integer({ min: -20, max: 20 }),
    count: fc.integer({ min: 1, max: 14 }),
    step: fc.constantFrom(1, 1, 2, 7),
    names: fc.shuffledSubarray(['x', 'y', 'z'], { minLength: 1 }),
    deviation: fc.constantFrom('none', 'none', 'number', 'string'),
    isChunked: fc.constantFrom(true, true, true, false),
  });
  let run = 0;
  await fc.assert(
    fc.property(
      fc.array(fc.array(message, { minLength: 1, maxLength: 4 }), { minLength: 2, maxLength: 4 }),
      async (batches) => {
        run += 1;
        for (const batch of batches) {
          const waveforms = batch.map(({ start, count, step, names, deviation }): Omit<Waveform, 'device'> => {
            const deviant = (us: number, index: number) =>
              index !== 2 || deviation === 'none' ? noise(us) : deviation === 'number' ? -1 : 'error';
            const metrics = Object.fromEntries(names.map((name, index) => [name, index === 0 ? deviant : noise]));
            return { timesUs: evenTimes(MIDNIGHT_US + start * 1e6, count, step * 1e6), metrics };
          });
          const mixed = waveforms.map((each, index) =>
            (batch[index]?.isChunked ? chunkPack : rowPack)({ ...each, device: `mixed-${run}` }),
          );
          const rows = waveforms.map((each) => rowPack({ ...each, device: `rows-${run}` }));
          const [actual, expected] = [await store.store(mixed), await model.store(rows)];
          assert.deepEqual([actual.stored, actual.offered], [expected.stored, expected.offered]);
          assert.deepEqual(describeConflicts(mixed, actual), describeConflicts(rows, expected));
        }
        assert.deepEqual(
          await readStoredRows(stores.database, `mixed-${run}`),
          await readStoredRows(stores.database, `rows-${run}`),
        );
      },
    ),
    { numRuns: 40 },
  );
  await assertRollupsAgree(stores.database);
});

test('two writers that race with different cuts store each sample once and report each conflict, as rows do', async () => {
  await using stores = await openWorkerStores();
  const race = async (device: string, toPacks: readonly [typeof rowPack, typeof rowPack]) => {
    const writers = toPacks.map(() => createReadingsStore(stores.openDatabase(stores.databaseUrl)));
    const totals = { stored: 0, conflicts: [] as string[] };
    for (let round = 0; round < 15; round += 1) {
      const timesUs = evenTimes(MIDNIGHT_US + round * 1_200_000, 120);
      const racing = [30, 24].map(async (length, writer) => {
        const metrics = { ...AXES, x: (us: number, index: number) => (writer === 1 && index === 5 ? -1 : noise(us)) };
        const packs = Array.from({ length: 120 / length }, (_, cut) =>
          toPacks[writer]!({ device, metrics, timesUs: timesUs.slice(cut * length, (cut + 1) * length) }),
        );
        const result = await writers[writer]!.store(packs);
        totals.stored += result.stored;
        totals.conflicts.push(...describeConflicts(packs, result).map((text) => text.replace(/^\d+ /, '')));
      });
      await Promise.all(racing);
    }
    const keys = (await readStoredRows(stores.database, device)).map(({ metric, timeUs }) => `${metric} ${timeUs}`);
    return { stored: totals.stored, conflicts: totals.conflicts.sort(), keys };
  };
  const model = await race('rows', [rowPack, rowPack]);
  assert.deepEqual([model.stored, model.conflicts.length], [5400, 75]);
  assert.deepEqual(await race('chunks', [chunkPack, chunkPack]), model);
  assert.deepEqual(await race('both', [chunkPack, rowPack]), model);
  await assertRollupsAgree(stores.database);
});

test('interleaved messages, and the rest of one that overlaps, are stored as chunks', async () => {
  await using stores = await openWorkerStores();
  const store = createReadingsStore(stores.database);
  for (const firstUs of [0, 5000, 990_000]) {
    await store.store([chunkPack({ device: 'dev-1', metrics: AXES, timesUs: evenTimes(MIDNIGHT_US + firstUs, 100) })]);
  }
  assert.deepEqual(await countByTable(stores.database, 'dev-1'), { chunks: 3, rows: 0 });
  assert.equal(await countRows(stores.database), 3 * 299);
});

test('from the log, a repeated chunk changes nothing, and differing samples become a dead letter without chunks', async () => {
  await using stores = await openWorkerStores();
  await createPersistGroups(stores.redis);
  const waveform = { device: 'dev-1', metrics: AXES, timesUs: evenTimes(MIDNIGHT_US, 100) };
  const differing = {
    ...waveform,
    metrics: { ...AXES, y: (us: number, index: number) => (index === 7 ? 42 : AXES.y(us)) },
  };
  const otherUnit = { ...chunkPack(waveform), units: ['m', 'm', 'm'] };
  const { loop, metrics } = createPersisting(stores);
  for (const pack of [chunkPack(waveform), chunkPack(waveform), chunkPack(differing), otherUnit]) {
    await appendEntry(stores.redis, shardOf('dev-1', SHARD_COUNT), serialiseAdmittedPack(pack));
    await persistAll(loop, stores.redis);
  }
  assert.deepEqual(await countByTable(stores.database, 'dev-1'), { chunks: 1, rows: 0 });
  assert.match(await metrics.metrics(), /^persist_rows_total 300$/m);
  const letters = (await readDeadLetters(stores.redis)).map(({ reason, pack }) => {
    const { chunks, time_us: timesUs, value } = parseAdmittedPack(pack)!;
    return { reason, chunks, timesUs, value };
  });
  const { time_us: allTimesUs, value: allValues } = rowPack(waveform);
  assert.deepEqual(letters, [
    { reason: 'reading-conflict', chunks: undefined, timesUs: [MIDNIGHT_US + 70_000], value: [42] },
    { reason: 'unit-conflict', chunks: undefined, timesUs: allTimesUs, value: allValues },
  ]);
  await assertRollupsAgree(stores.database);
});

test('a second of three axes at 100 Hz with eight bits of noise takes at most 1.8 bytes a sample, with its index', async () => {
  await using stores = await openWorkerStores();
  const store = createReadingsStore(stores.database);
  const [devices, seconds] = [10, 400];
  for (let second = 0; second < seconds; second += 20) {
    const packs = Array.from({ length: devices * 20 }, (_, index) => {
      const timesUs = evenTimes(MIDNIGHT_US + (second + Math.floor(index / devices)) * 1e6, 100);
      return chunkPack({ device: `station-${1000 + (index % devices)}`, metrics: AXES, timesUs });
    });
    await store.store(packs);
  }
  const [partition] = await listPartitions(stores.database, 'chunks');
  const bytesPerSample = partition!.bytes / (devices * seconds * 300);
  assert.ok(bytesPerSample <= 1.8, String(bytesPerSample));
});
