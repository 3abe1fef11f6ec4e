import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isValidChunk, decodeChunkTimestamps, decodeChunkValues } from '../../../../../core/telemetry/chunk/chunk.ts';
import { encodeChunk } from '../../../../../core/telemetry/chunk/encode-chunk.ts';

const START_US = 1_797_000_000_000_000;
const evenTimes = (count: number, stepUs = 10_000) => Array.from({ length: count }, (_, i) => START_US + i * stepUs);
const hex = (bytes: Uint8Array | undefined) => bytes && Buffer.from(bytes).toString('hex');

function assertRoundTrip(timesUs: number[], series: number[][]) {
  const chunk = encodeChunk(timesUs, series);
  assert.ok(isValidChunk(chunk, series.length));
  assert.deepEqual([...decodeChunkTimestamps(chunk)], timesUs);
  assert.deepEqual(
    series.map((_, position) => [...decodeChunkValues(chunk, position)]),
    series,
  );
  return chunk;
}

test('the stored format is stable', () => {
  const chunk = assertRoundTrip(
    [START_US, START_US + 9, START_US + 22, START_US + 30],
    [
      [-0.01, 0.02, 0, 0.06],
      [9, 9, 9, 9],
    ],
  );
  assert.equal(hex(chunk.data), ['0203ffffffff0010', '0000000000090012', '0cf0'].join(''));
  assert.equal(hex(chunk.jitter), '02ffffffff4d');
});

test('every bit width from 0 to 32 is read back', () => {
  for (let width = 0; width <= 32; width += 1) {
    const minimum = -(2 ** 31) + 1;
    const range = Math.min(2 ** width - 1, 2 ** 32 - 2);
    const values = [0, 1, 0.3, 0.7, 1, 0.01, 0.5, 0, 1].map((share) => minimum + Math.floor(range * share));
    assert.equal(assertRoundTrip(evenTimes(values.length), [values]).data[1], width);
  }
});

test('evenly spaced times need no jitter, and a byte of noise takes a byte', () => {
  const noise = Array.from({ length: 100 }, (_, i) => (980_600 + ((i * 37) % 256)) / 1e5);
  const chunk = assertRoundTrip(evenTimes(100), [noise, noise, noise]);
  assert.equal(chunk.jitter, undefined);
  assert.equal(chunk.data.length, 3 * 108);
});

test('values that are no short decimals are stored as floats, never rounded', () => {
  const width = (values: number[]) => assertRoundTrip(evenTimes(4), [values]).data[1];
  assert.equal(width([0.1, 0.2, 9.80665, 1 / 3].map(Math.fround)), 32);
  assert.equal(width([0.1 + 0.2, 1, 2, 3]), 64);
  assert.equal(width([-0, 1, 2, 3]), 32);
  assert.equal(width([Number.MAX_VALUE, Number.MIN_VALUE, 2 ** 31, 0]), 64);
});

test('any values at any ascending times are read back bit for bit', async () => {
  const values = (length: number) =>
    fc.oneof(
      fc.array(fc.double({ noNaN: true, noDefaultInfinity: true }), { minLength: length, maxLength: length }),
      fc
        .tuple(fc.array(fc.integer(), { minLength: length, maxLength: length }), fc.nat(22))
        .map(([integers, decimals]) => integers.map((integer) => Number(`${integer}e-${decimals}`))),
    );
  const chunks = fc
    .uniqueArray(fc.nat(60_000_000), { minLength: 4, maxLength: 40 })
    .chain((offsets) =>
      fc.tuple(fc.constant(offsets), fc.array(values(offsets.length), { minLength: 1, maxLength: 4 })),
    );
  await fc.assert(
    fc.property(chunks, ([offsets, series]) => {
      assertRoundTrip(
        offsets.toSorted((a, b) => a - b).map((offset) => START_US + offset),
        series,
      );
    }),
    { numRuns: 300 },
  );
});

test('a damaged chunk is invalid', () => {
  const chunk = encodeChunk(
    [0, 9, 22, 30].map((us) => START_US + us),
    [[1, 2, 3, 1 / 3]],
  );
  const withByte = (bytes: Uint8Array, at: number, ...values: number[]) =>
    bytes.map((byte, index) => values[index - at] ?? byte);
  const damaged = [
    { samples: 3 },
    { samples: 1e9 },
    { lastUs: chunk.firstUs + 2 },
    { lastUs: chunk.firstUs + 60_000_001 },
    { data: chunk.data.subarray(0, -1) },
    { data: withByte(chunk.data, 0, 23) },
    { data: withByte(chunk.data, 7, 0) },
    { data: withByte(chunk.data, 8, 0x7f, 0xf0) },
    { jitter: chunk.jitter!.subarray(0, -1) },
    { jitter: withByte(chunk.jitter!, 4, 0) },
  ];
  assert.ok(isValidChunk(chunk, 1));
  assert.ok(!isValidChunk(chunk, 2));
  for (const change of damaged) assert.ok(!isValidChunk({ ...chunk, ...change }, 1), JSON.stringify(change));
});
