import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { ChannelEncoder } from '../../../../core/seismic-formats/miniseed/channel-encoder.ts';
import { uniformAt } from '../../../../firmware-sim/random.ts';
import { readTraces, worstTimeError } from '../../../support/miniseed-traces.ts';
import { missingRecording, recordedReadings } from '../../../support/recorded-quake.ts';

const START_US = Date.UTC(2026, 5, 1) * 1000 + 123_456;
const CHANNEL = { network: 'XX', station: 'A1', location: '', channel: 'HNZ', countsPerUnit: 1e6, nominalRateHz: 100 };

interface Options {
  readonly perMessage?: number;
  readonly lookAhead?: number;
  readonly values?: readonly number[];
  readonly range?: { readonly fromUs: number; readonly toUs: number };
}

/** Unless values are given, each sample's count is its index. */
function encode(timesUs: readonly number[], { perMessage = 100, lookAhead, values, range }: Options = {}) {
  const encoder = new ChannelEncoder({ ...CHANNEL, windows: [range ?? { fromUs: 0, toUs: Infinity }] }, lookAhead);
  const all = {
    timesUs: Float64Array.from(timesUs),
    values: Float64Array.from(values ?? timesUs.map((_, i) => i / 1e6)),
  };
  const messages = Array.from({ length: Math.ceil(timesUs.length / perMessage) }, (_, index) => {
    const part = [index * perMessage, (index + 1) * perMessage] as const;
    return { timesUs: all.timesUs.subarray(...part), values: all.values.subarray(...part) };
  });
  const bytes = Buffer.concat([...encoder.push(messages), ...encoder.end()]);
  return { bytes, traces: readTraces(bytes) };
}

function timesAt(samples: number, rateAt: (index: number) => number, startUs = START_US): number[] {
  let elapsedUs = 0;
  return Array.from({ length: samples }, (_, index) => {
    if (index > 0) elapsedUs += 1e6 / rateAt(index);
    return startUs + Math.round(elapsedUs);
  });
}

const lengthsOf = (traces: readonly { counts: number[] }[]): number[] => traces.map(({ counts }) => counts.length);
const ratesOf = (traces: readonly { rateHz: number }[]): number[] => [...new Set(traces.map(({ rateHz }) => rateHz))];

test('an exact rate and start are exported unchanged, also without blockette 100', () => {
  const { bytes, traces } = encode(timesAt(500, () => 31.25));
  assert.deepEqual(
    traces.map(({ id, startUs, rateHz }) => [id, startUs, rateHz]),
    [['XX.A1..HNZ', START_US, 31.25]],
  );
  assert.deepEqual([bytes.readInt16BE(32), bytes.readInt16BE(34)], [125, -4]);
});

test('records carry the right day across leap days and year ends', () => {
  for (const [midnight, days] of [
    ['2024-03-01', [2024, 60, 2024, 61]],
    ['2025-01-01', [2024, 366, 2025, 1]],
    ['2100-03-01', [2100, 59, 2100, 60]],
  ] as const) {
    // The second record starts 30 µs before midnight, which its header rounds up.
    const timesUs = timesAt(300, () => 100, Date.parse(midnight) * 1000 - 1_080_030);
    const { bytes, traces } = encode(timesUs);
    assert.deepEqual(
      [20, 22, 532, 534].map((at) => bytes.readUInt16BE(at)),
      days,
    );
    assert.equal(traces.length, 1);
    assert.ok(worstTimeError(traces, timesUs) < 1e-3);
  }
});

test('values are rounded to counts, and those beyond 32 bits are clipped and flagged', () => {
  const timesUs = timesAt(4, () => 100);
  const [plain] = encode(timesUs, { values: [1.4e-6, -1.6e-6, 9.81, -2147] }).traces;
  assert.deepEqual([plain?.counts, plain?.isClipped], [[1, -2, 9_810_000, -2_147_000_000], false]);
  const [clipped] = encode(timesUs, { values: [0, 2148, -1e300, 0] }).traces;
  assert.deepEqual([clipped?.counts, clipped?.isClipped], [[0, 2 ** 31 - 1, 1 - 2 ** 31, 0], true]);
});

test('isolated samples stay isolated, at the nominal rate', () => {
  const { traces } = encode([START_US, START_US + 60e6, START_US + 120e6]);
  assert.deepEqual([lengthsOf(traces), ratesOf(traces)], [[1, 1, 1], [100]]);
  assert.equal(encode([]).bytes.length, 0);
});

test('a steady rate with jitter gives one trace between gaps, all at one rate', async () => {
  const gaps = fc.array(fc.record({ kept: fc.integer({ min: 1, max: 3000 }), lost: fc.constantFrom(1, 2, 50, 5000) }), {
    maxLength: 5,
  });
  await fc.assert(
    fc.property(fc.integer({ min: 10_000, max: 250_000 }), gaps, fc.nat(), (milliHz, parts, seed) => {
      const rateHz = milliHz / 1000;
      const timesUs: number[] = [];
      let slot = 0;
      const stretches = [{ kept: 200, lost: 1 }, ...parts];
      for (const { kept, lost } of stretches) {
        for (const end = slot + kept; slot < end; slot += 1) {
          timesUs.push(START_US + Math.round(((slot + 0.08 * uniformAt(seed, slot)) * 1e6) / rateHz));
        }
        slot += lost;
      }
      const { traces } = encode(timesUs);
      assert.deepEqual(
        lengthsOf(traces),
        stretches.map(({ kept }) => kept),
      );
      assert.equal(ratesOf(traces).length, 1);
      assert.ok(worstTimeError(traces, timesUs) < 0.15);
    }),
    { numRuns: 60 },
  );
});

test('whatever the clock does, every sample is written once and within half a sample of its time', async () => {
  const episode = fc.record({
    samples: fc.integer({ min: 1, max: 1500 }),
    rateHz: fc.constantFrom(100, 100.004, 100.02, 99.7, 50, 125),
    drift: fc.constantFrom(0, 0, 1e-7, -1e-6, 1e-5),
    jitter: fc.constantFrom(0, 0, 0.1, 0.6, 0.99),
    stepUs: fc.constantFrom(0, 0, 3000, -4000, 5100, 8000, -9000, 10_000, -2e6, 1e9),
  });
  await fc.assert(
    fc.property(fc.array(episode, { maxLength: 8 }), fc.constantFrom(512, undefined), (episodes, lookAhead) => {
      const timesUs: number[] = [];
      let clockUs = 0;
      for (const { samples, rateHz, drift, jitter, stepUs } of episodes) {
        clockUs += stepUs;
        for (let index = 0; index < samples; index += 1) {
          clockUs += 1e6 / (rateHz * (1 + drift * index));
          timesUs.push(START_US + Math.round(clockUs + (jitter * 1e6 * uniformAt(1, timesUs.length)) / rateHz));
        }
      }
      const { traces } = encode(timesUs, { perMessage: 1, ...(lookAhead && { lookAhead }) });
      assert.deepEqual(
        traces.flatMap(({ counts }) => counts),
        [...timesUs.keys()],
      );
      assert.ok(worstTimeError(traces, timesUs) < 0.5);
    }),
    { numRuns: 100 },
  );
});

test('a trace continues beyond the look-ahead', () => {
  const timesUs = timesAt(100_000, () => 99.9873);
  assert.deepEqual(lengthsOf(encode(timesUs, { lookAhead: 8192 }).traces), [100_000]);
});

test('a drifting rate gives one trace while a line fits, and then traces that can be merged', () => {
  const short = timesAt(30_000, (index) => 100 + (0.02 * index) / 30_000);
  assert.equal(encode(short).traces.length, 1);
  const long = timesAt(200_000, (index) => 100 + 0.004 * Math.sin(index / 30_000));
  const { traces } = encode(long);
  assert.ok(traces.length > 1 && traces.length <= 6, `${traces.length} traces`);
  assert.equal(ratesOf(traces).length, 1);
  assert.ok(worstTimeError(traces, long) < 0.5);
});

test('a device that changes its rate gets a trace at each rate', () => {
  const before = timesAt(3000, () => 100);
  const { traces } = encode([...before, ...timesAt(3000, () => 50, START_US + 30.01e6)]);
  assert.deepEqual(
    [lengthsOf(traces), ratesOf(traces)],
    [
      [3000, 3000],
      [100, 50],
    ],
  );
});

/** Messages of 32 samples, spaced at 31.25 Hz. */
const stampedMessages = (messages: readonly number[], everyUs: number): number[] =>
  messages.flatMap((message) => timesAt(32, () => 31.25, START_US + Math.round(message * everyUs)));

test('messages spaced at a wrong nominal rate join at the delivered rate, but not across a lost one', () => {
  const messages = [...Array(60).keys()].filter((message) => message !== 40);
  for (const rateHz of [30.1, 32.4]) {
    const timesUs = stampedMessages(messages, 32e6 / rateHz);
    const { traces } = encode(timesUs, { perMessage: 32 });
    assert.deepEqual(lengthsOf(traces), [40 * 32, 19 * 32]);
    assert.ok(ratesOf(traces).every((each) => Math.abs(each - rateHz) < 1e-3));
    assert.ok(worstTimeError(traces, timesUs) < 0.6);
    const range = { fromUs: timesUs[350] ?? 0, toUs: timesUs[400] ?? 0 };
    assert.equal(encode(timesUs, { perMessage: 32, range }).traces.length, 1);
  }
});

test('a sample lost after every message, or a long pause, is a gap', () => {
  for (const everyUs of [33 * 32_000, 1_200_000]) {
    const { traces } = encode(stampedMessages([...Array(20).keys()], everyUs), { perMessage: 32 });
    assert.deepEqual([traces.length, ratesOf(traces)], [20, [31.25]]);
  }
});

test('the OpenEEW sensor that states 31.25 Hz and delivers 30.05 gives one trace', { skip: missingRecording }, () => {
  const timesUs: number[] = [];
  for (const { device, metric, timeUs } of recordedReadings({ origin_us: 0, start_us: 0, speed: 1 })) {
    if (device === 'openeew-023' && metric === 'acc_z') timesUs.push(timeUs);
  }
  const { traces } = encode(timesUs, { perMessage: 32 });
  assert.deepEqual(lengthsOf(traces), [282 * 32]);
  assert.ok(worstTimeError(traces, timesUs) < 0.65);
});

test('a change of rate does not shift the samples before it', () => {
  for (const rateHz of [200, 125, 80]) {
    const timesUs = timesAt(12_000, (index) => (index <= 8000 ? 100 : rateHz));
    const { traces } = encode(timesUs);
    assert.deepEqual([traces[0]?.startUs, ratesOf(traces)], [START_US, [100, rateHz]]);
    assert.ok(worstTimeError(traces, timesUs) < 0.5);
  }
});
