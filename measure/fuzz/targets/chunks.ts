import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { isValidChunk, decodeChunkTimestamps, decodeChunkValues } from '../../../core/telemetry/chunk/chunk.ts';
import { encodeChunk } from '../../../core/telemetry/chunk/encode-chunk.ts';
import { mutatedBytes } from '../arbitraries/mutated.ts';
import { createFuzzTarget } from '../fuzz-target.ts';

const SEED = encodeChunk(
  [0, 9, 22, 30, 41].map((us) => 1_734_567_890e6 + us),
  [[-0.01, 0.02, 0, 0.06, 1], [1 / 3, 1, 2, 3, 4], [0.1, 0.2, 0.3, 0.4, 0.5].map(Math.fround)],
);
const PIECES = ['ff20', 'ff40', '7ff0', '1620', '00', '80000000'].map((hex) => Buffer.from(hex, 'hex'));

/** Overwrites bytes in place: a chunk whose length changes is rejected at once. */
const overwritten = (seed: Uint8Array): fc.Arbitrary<Uint8Array> =>
  fc.oneof(
    { weight: 1, arbitrary: mutatedBytes([seed], PIECES) },
    {
      weight: 4,
      arbitrary: fc
        .array(fc.tuple(fc.nat(seed.length - 1), fc.nat(255)), { maxLength: 3 })
        .map((changes) => changes.reduce((bytes, [at, byte]) => bytes.with(at, byte), seed)),
    },
  );

const chunks = fc.record({
  data: overwritten(SEED.data),
  jitter: fc.option(overwritten(SEED.jitter ?? new Uint8Array()), { nil: undefined }),
});

/** A damaged chunk is either invalid, or decodes to storable samples that pack again without loss. */
export const chunkCodecTarget = createFuzzTarget('chunk-codec', chunks, (bytes) => {
  const chunk = { ...SEED, ...bytes };
  if (!isValidChunk(chunk, 3)) return;
  const timesUs = decodeChunkTimestamps(chunk);
  assert.ok(
    timesUs.every((timeUs, index) => timeUs > (timesUs[index - 1] ?? 0)),
    'times do not ascend',
  );
  const series = [0, 1, 2].map((position) => decodeChunkValues(chunk, position));
  assert.ok(
    series.every((values) => values.every(Number.isFinite)),
    'a value is not finite',
  );
  const repacked = encodeChunk(timesUs, series);
  assert.deepEqual(decodeChunkTimestamps(repacked), timesUs);
  assert.deepEqual(
    series.map((_, position) => decodeChunkValues(repacked, position)),
    series,
  );
});
