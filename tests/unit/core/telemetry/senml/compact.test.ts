import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { SENML_CBOR, SENML_JSON, type PackMediaType } from '../../../../../contracts/protocol/unverified-envelope.ts';
import { parseDeviceId } from '../../../../../core/identity/ids.ts';
import { toCompactRecords } from '../../../../../core/telemetry/senml/compact.ts';
import { encodeSenml } from '../../../../../firmware-sim/envelope/encode-senml.ts';
import { createAccelerationPack } from '../../../../../firmware-sim/pack.ts';
import { assertScannerMatchesDecoder } from '../../../../../measure/fuzz/oracles/scanned-pack.ts';
import { parsePackContent } from '../../../../../services/ingest/verify/parse-pack-content.ts';
import { readingsOf } from '../../../../../testbed/readings/parse-pack.ts';

interface Vector {
  name: string;
  json: string;
  cborHex: string[];
  readings?: unknown;
  pointer?: string;
}
const vectors = JSON.parse(readFileSync('tests/vectors/waveforms.json', 'utf8')) as {
  created: number;
  accepted: Vector[];
  rejected: Vector[];
};
const createdUs = vectors.created * 1e6;
const context = { deviceId: parseDeviceId('dev-1')!, createdUs, maxAgeUs: 604_800e6, maxAheadUs: 30e6 };

const formsOf = ({ json, cborHex }: Vector): [Uint8Array, PackMediaType][] => [
  [Buffer.from(json), SENML_JSON],
  ...cborHex.map((hex): [Uint8Array, PackMediaType] => [Buffer.from(hex, 'hex'), SENML_CBOR]),
];

function read(content: Uint8Array, mediaType: PackMediaType = SENML_JSON) {
  const pack = parsePackContent(content, mediaType, context);
  assert.ok(!('syntaxError' in pack), JSON.stringify(pack));
  if (!pack.ok) return { errors: pack.error };
  return { readings: readingsOf(pack.value).map(({ metric, timeUs, value }) => [metric, timeUs, value] as const) };
}

test('every form of the test vectors gives their readings', () => {
  for (const vector of vectors.accepted) {
    for (const [content, mediaType] of formsOf(vector)) {
      assert.ok(assertScannerMatchesDecoder(content, mediaType, context), vector.name);
      assert.deepEqual(read(content, mediaType), { readings: vector.readings }, vector.name);
    }
  }
});

test('malformed waveforms are rejected with a pointer to the field', () => {
  for (const vector of vectors.rejected) {
    for (const [content, mediaType] of formsOf(vector)) {
      assertScannerMatchesDecoder(content, mediaType, context);
      assert.equal(read(content, mediaType).errors?.[0]?.pointer, vector.pointer, vector.name);
    }
  }
});

test('a base value gives the same decimal as sending the full sample', () => {
  const { readings } = read(Buffer.from('[{"bv":9.8,"n":"z","dt_":0.01,"e_":-4,"vi_":[66,-1,71]}]'));
  assert.deepEqual(
    readings?.map(([, , value]) => value),
    [9.8066, 9.7999, 9.8071],
  );
});

test('a typed array of another kind, or with half a sample, is rejected with the supported tags', () => {
  for (const array of ['d8494400010002', 'd855440000803f', 'd84d43010002']) {
    const [error] = read(Buffer.from(`81a20061786376695f${array}`, 'hex'), SENML_CBOR).errors ?? [];
    assert.match(`${error?.pointer} ${error?.detail}`, /^\/0\/vi_ .*tag 77.*tag 78/);
  }
});

test('more than 1,000 samples are rejected by their count, without reading them', () => {
  const detail = 'a pack has at most 1000 readings, counting each sample: send several packs';
  const record = (n: string, length: number) => ({ n, dt_: 0.001, vi_: Array.from({ length }, () => 1) });
  const json = (...records: object[]) => Buffer.from(JSON.stringify(records));
  assert.equal(read(json(record('x', 500), record('y', 500))).readings?.length, 1000);
  assert.deepEqual(read(json(record('x', 500), record('y', 501))).errors, [{ pointer: '/1/vi_', detail }]);
  assert.deepEqual(read(json(record('x', 1000), { n: 'y', v: 1 })).errors, [{ pointer: '/1', detail }]);
  const errors = [{ pointer: '/0/vi_', detail }];
  assert.deepEqual(read(json({ ut: 1, ...record('x', 1001) })).errors, errors);
  // These are cut off, and declare up to 2^32 - 1 samples.
  assert.deepEqual(read(json(record('x', 5000)).subarray(0, 4000)).errors, errors);
  for (const header of ['9affffffff', 'd84d5afffffffe']) {
    assert.deepEqual(read(Buffer.from(`81a16376695f${header}`, 'hex'), SENML_CBOR).errors, errors);
  }
});

test('the simulator sends the same readings in both forms, with any spacing', async () => {
  const steps = fc.array(fc.oneof({ weight: 9, arbitrary: fc.constant(10_000) }, fc.integer({ min: 1, max: 90_000 })), {
    minLength: 1,
    maxLength: 40,
  });
  await fc.assert(
    fc.property(steps, fc.integer({ min: -1e6, max: 1e6 }), (stepsUs, count) => {
      let timeUs = createdUs - 5e6;
      const samples = stepsUs.map((stepUs, index) => ({
        timeUs: (timeUs += stepUs),
        acceleration: [count / 1e5, index / 1e3, 9.81] as const,
      }));
      const pack = createAccelerationPack('dev-1', samples);
      const compact = encodeSenml({ ...pack, isCompact: true });
      assert.match(Buffer.from(compact).toString(), /"vi_"/);
      assert.deepEqual(read(compact).readings?.sort(), read(encodeSenml(pack)).readings?.sort());
    }),
  );
});

test('the encoder evens out jitter within its tolerance, and starts a new record after a gap', () => {
  const timesUs = [0, 33, 63, 96, 400, 431, 464].map((ms) => ms * 1000);
  const records = toCompactRecords(
    { metric: 'x', timesUs, values: [1, 2, 3, 4, 5, 6, 7] },
    { decimals: 1, toleranceUs: 2000, baseUs: 0 },
  );
  assert.deepEqual(records, [
    { n: 'x', dt_: 0.032, e_: -1, vi_: [10, 20, 30, 40] },
    { n: 'x', t: 0.4, dt_: 0.032, e_: -1, vi_: [50, 60, 70] },
  ]);
});
