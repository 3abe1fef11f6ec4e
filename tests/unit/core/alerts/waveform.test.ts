import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  computeMinMaxEnvelope,
  computeTraces,
  computeBaselines,
  type MetricBucket,
} from '../../../../core/alerts/waveform.ts';

const step = (metric: string, index: number, min: number, max: number): MetricBucket => {
  return { metric, step: index, min, max, sum: min + max, count: 2 };
};

test('an envelope leaves out what was constant before, such as gravity, and joins the metrics', () => {
  const steps = [
    ...[0, 1].flatMap((index) => [step('acc_x', index, -0.01, 0.01), step('acc_z', index, 9.79, 9.81)]),
    step('acc_x', 2, -0.5, 0.7),
    step('acc_z', 2, 8.8, 10.1),
  ];
  const levels = computeBaselines(steps, 2);
  assert.ok(Math.abs((levels.get('acc_z') ?? 0) - 9.8) < 1e-9);
  assert.deepEqual(computeMinMaxEnvelope(steps, levels, { length: 4, stepMs: 250 }), {
    stepMs: 250,
    min: [-0.01, -0.01, -1, null],
    max: [0.01, 0.01, 0.7, null],
  });
  assert.equal(computeMinMaxEnvelope([], levels, { length: 4, stepMs: 250 }), undefined);
});

test('of a device that sends once a second an envelope has a value in each step, and a gap where it was silent', () => {
  const at = [0, 4, 8, 12, 16, 20, 40, 44, 48, 52, 56];
  const drawn = computeMinMaxEnvelope(
    at.map((index) => step('t', index, 1, 2)),
    new Map(),
    { length: 60, stepMs: 250 },
  );
  assert.equal(drawn?.stepMs, 1250);
  assert.deepEqual(drawn.min.map((value) => (value === null ? '-' : 'x')).join(''), 'xxxxx---xxxx');
});

test('traces have the rate of the device, and null where a reading is missing', () => {
  const samples = Array.from({ length: 40 }, (_, index) => ({ metric: 'z', ms: 1000 + index * 10, value: 10 + index }));
  const traces = computeTraces(samples.toSpliced(5, 2), new Map([['z', 10]]));
  assert.deepEqual([traces?.fromMs, traces?.stepMs, traces?.traces[0]?.values.length], [1000, 10, 40]);
  assert.deepEqual(traces?.traces[0]?.values.slice(3, 9), [3, 4, null, null, 7, 8]);
  assert.equal(computeTraces(samples.slice(0, 5), new Map()), undefined);
});

test('the level is the mean of all readings before a step, and of all where there are none', () => {
  const steps = [step('t', 5, 1, 3), { ...step('t', 6, 8, 8), count: 1, sum: 8 }, step('t', 7, 100, 100)];
  assert.deepEqual([...computeBaselines(steps, 7)], [['t', 4]]);
  assert.deepEqual([...computeBaselines(steps.slice(0, 2), 5)], [['t', 4]]);
});

test('steps that are joined have the smallest and the largest value of all of them', () => {
  const steps = [step('t', 0, 3, 4), step('t', 2, 2, 9), step('t', 4, 5, 6), step('u', 4, 7, 8)];
  const drawn = computeMinMaxEnvelope(steps, new Map([['t', 1]]), { length: 6, stepMs: 100 });
  assert.deepEqual(drawn, { stepMs: 300, min: [1, 4], max: [8, 8] });
});

test('traces are in the order of their names, at the rate of the fastest, whatever order their samples are in', () => {
  const samples = [5, 0, 12, 3, 3, 7, 1, 2, 4, 6, 8, 9, 10, 11].map((at) => ({ metric: 'y', ms: at * 10, value: at }));
  const slow = [0, 60, 120].map((ms) => ({ metric: 'x', ms, value: -1 }));
  const drawn = computeTraces([...samples, ...slow], new Map());
  assert.deepEqual([drawn?.stepMs, drawn?.traces.map(({ metric }) => metric)], [10, ['x', 'y']]);
  assert.deepEqual(
    drawn?.traces[1]?.values,
    Array.from({ length: 13 }, (_, at) => at),
  );
  assert.equal(computeTraces(samples.slice(0, 2).concat(samples.slice(3)), new Map()), undefined, 'too short');
});

test('of more samples than anybody can see the strongest of each step is left', () => {
  const special = new Map([
    [1, -5],
    [2, 3],
    [3, 1],
    [4, -7],
  ]);
  const samples = Array.from({ length: 3001 }, (_, ms) => ({ metric: 'z', ms, value: 10 + (special.get(ms) ?? 0) }));
  const drawn = computeTraces(samples, new Map([['z', 10]]));
  assert.deepEqual([drawn?.stepMs, drawn?.traces[0]?.values.length], [2, 1501]);
  assert.deepEqual(drawn?.traces[0]?.values.slice(0, 4), [0, -5, -7, 0]);
});

test('readings that came twice do not change the rate, and a trace that ends early is as long as the others', () => {
  const samples = Array.from({ length: 13 }, (_, at) => ({ metric: 'x', ms: at * 10, value: 1 }));
  const drawn = computeTraces([...samples, ...samples, { metric: 'y', ms: 0, value: 1 }], new Map());
  assert.equal(drawn?.stepMs, 10);
  assert.deepEqual(
    drawn.traces.map(({ metric, values }) => [metric, values.length]),
    [
      ['x', 13],
      ['y', 13],
    ],
  );
});
