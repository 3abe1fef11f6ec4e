import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { StationAligner, type Axis, type AxisRecord } from '../../../../core/seismology/station-aligner.ts';

const START_US = 1_800_000_000e6;
const AXES = ['x', 'y', 'z'] as const;
const SENSOR = { quantity: 'acceleration', rateHz: 100, axes: AXES } as const;
const timeUs = (index: number): number => START_US + index * 10_000;

/** A record that arrives when it is full. By default, each sample is its own index. */
function record(axis: Axis, from: number, to: number, changes: Partial<AxisRecord> = {}): AxisRecord {
  const samples = Array.from({ length: to - from }, (_, index) => from + index);
  return { axis, startUs: timeUs(from), rateHz: 100, samples, arrivedUs: timeUs(to), ...changes };
}

/** Drives an aligner without timers, and lists each released sample. */
function replay(records: readonly AxisRecord[], aligner = new StationAligner(SENSOR)) {
  const rows: { index: number; values: number[]; releasedUs: number; isLowerBound: boolean }[] = [];
  const release = (releasedUs: number): void => {
    for (const { startUs, channels, isLowerBound } of aligner.release(releasedUs)) {
      const length = channels[0]?.samples.length ?? 0;
      assert.ok(length <= 250 && channels.every(({ samples }) => samples.length === length));
      for (let at = 0; at < length; at += 1) {
        const values = channels.map(({ samples }) => samples[at] ?? NaN);
        rows.push({ index: (startUs - START_US) / 10_000 + at, values, releasedUs, isLowerBound });
      }
    }
    assert.ok(aligner.dueUs > releasedUs);
  };
  const drops = records
    .toSorted((a, b) => a.arrivedUs - b.arrivedUs)
    .flatMap((each) => {
      while (aligner.dueUs < each.arrivedUs) release(aligner.dueUs);
      const drop = aligner.add(each);
      release(each.arrivedUs);
      return drop ?? [];
    });
  while (aligner.dueUs < Infinity) release(aligner.dueUs);
  return { rows, drops, aligner };
}

const seconds = (axis: Axis, from: number, to: number, value?: number): AxisRecord[] =>
  Array.from({ length: to - from }, (_, at) =>
    record(axis, (from + at) * 100, (from + at + 1) * 100, value ? { samples: Array<number>(100).fill(value) } : {}),
  );

test('repeated and reordered records release each sample once, when its last axis arrives', async () => {
  const cut = fc.record({ length: fc.integer({ min: 50, max: 721 }), delayMs: fc.nat(1900), twice: fc.boolean() });
  const cuts = fc.array(cut, { minLength: 4, maxLength: 8 });
  await fc.assert(
    fc.property(fc.tuple(cuts, cuts, cuts), (plans) => {
      const completeUs: number[] = [];
      const ends = [0, 0, 0];
      const records = AXES.flatMap((axis, at) =>
        (plans[at] ?? []).flatMap(({ length, delayMs, twice }) => {
          const from = ends[at] ?? 0;
          const to = (ends[at] = from + length);
          const arrivedUs = timeUs(to) + (from === 0 ? 0 : delayMs * 1000);
          for (let index = from; index < to; index += 1)
            completeUs[index] = Math.max(completeUs[index] ?? 0, arrivedUs);
          const sent = record(axis, from, to, { arrivedUs });
          return twice ? [sent, { ...sent, arrivedUs: arrivedUs + 3e6 }] : [sent];
        }),
      );
      const complete = replay(records).rows.filter(({ isLowerBound }) => !isLowerBound);
      assert.equal(complete.length, Math.min(...ends));
      let dueUs = 0;
      for (const [at, { index, values, releasedUs }] of complete.entries()) {
        dueUs = Math.max(dueUs, completeUs[at] ?? 0);
        assert.ok(index === at && values.every((value) => value === at) && releasedUs === dueUs, `sample ${at}`);
      }
    }),
    { numRuns: 25 },
  );
});

test('repeated, future, old and differently sampled records are dropped with a reason', () => {
  const arrivedUs = timeUs(200);
  const { rows, drops } = replay([
    ...AXES.flatMap((axis) => seconds(axis, 0, 3)),
    record('x', 0, 100, { arrivedUs }),
    record('x', 900, 1000, { arrivedUs }),
    record('x', -7000, -6900, { arrivedUs }),
    record('x', 200, 300, { arrivedUs, rateHz: 200 }),
  ]);
  assert.deepEqual(drops, ['repeated', 'future', 'old', 'rate']);
  assert.equal(rows.length, 300);
});

test('a hole is given up after 2 s, and filled with the resting level', () => {
  const { rows, drops } = replay([
    ...seconds('x', 0, 9),
    ...seconds('y', 0, 9),
    ...seconds('z', 0, 9, 9.8).filter((_, at) => at !== 2),
    record('z', 200, 300, { arrivedUs: timeUs(700) }),
  ]);
  const filled = rows.filter(({ isLowerBound }) => isLowerBound);
  assert.deepEqual([filled[0]?.index, filled.length, filled[0]?.releasedUs], [200, 100, timeUs(600)]);
  assert.ok(rows.every(({ values }) => Math.abs((values[2] ?? 0) - 9.8) < 1e-9));
  assert.deepEqual(drops, ['late']);
});

test('a stalled axis holds the others up once, and rejoins without a step', () => {
  const others = [...seconds('x', 0, 20), ...seconds('y', 0, 20)];
  const { rows, aligner } = replay(others);
  assert.deepEqual(aligner.stalledAxes, ['z']);
  assert.deepEqual([rows[0]?.releasedUs, rows[1500]?.releasedUs], [timeUs(1000), timeUs(1600)]);
  assert.ok(rows.every(({ isLowerBound }) => isLowerBound));
  const after = replay([...seconds('z', 20, 22, 9.8), ...seconds('x', 20, 22), ...seconds('y', 20, 22)], aligner).rows;
  assert.deepEqual([aligner.stalledAxes, after.length], [[], 200]);
  assert.ok(after.every(({ values, isLowerBound }) => !isLowerBound && Math.abs(values[2] ?? 1) < 1e-9));
});

test('a stalled connection loses nothing of its backlog', () => {
  const records = AXES.flatMap((axis) => seconds(axis, 0, 40)).map((each, at) =>
    at < 5 ? each : { ...each, arrivedUs: timeUs(4000) + at },
  );
  assert.equal(replay(records).rows.filter(({ isLowerBound }) => !isLowerBound).length, 4000);
});

test('a drifting clock delays nothing, and a clipped record is a lower bound', () => {
  const records = seconds('z', 0, 10).map((each, at) => ({
    ...each,
    startUs: each.startUs + at * 3000,
    isClipped: at === 9,
  }));
  const { rows } = replay(records, new StationAligner({ ...SENSOR, axes: ['z'] }));
  assert.ok(rows.every(({ index, values }, at) => index === at && values[0] === 0 && values[1] === 0));
  assert.ok(rows.every(({ index, releasedUs }) => releasedUs - timeUs(index) <= 1e6));
  assert.deepEqual([rows[800]?.isLowerBound, rows.at(-1)?.isLowerBound], [false, true]);
});

test('an axis that waits for another holds at most two minutes', () => {
  const sparse = Array.from({ length: 30 }, (_, at) => record('x', at * 2000, at * 2000 + 700));
  assert.ok(replay(sparse).rows.length >= 30 * 700 - 12_000);
});
