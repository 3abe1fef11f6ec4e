import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parsePackLogEntry } from '../../../../../contracts/redis/admitted-pack.ts';
import { parseDeviceId } from '../../../../../core/identity/ids.ts';
import { countReadings, expandChunks, type PackColumns } from '../../../../../core/telemetry/chunk/pack-columns.ts';
import { SENML_JSON } from '../../../../../contracts/protocol/unverified-envelope.ts';
import { verifyEnvelope } from '../../../../../services/ingest/verify/verify-envelope.ts';

const CREATED_S = 1_734_567_891;
const NOTHING = new Uint8Array();

/** The log entry that ingest writes for these records, as a worker reads it. */
function admit(records: object[], chunksEnabled = true) {
  const createdUs = CREATED_S * 1e6;
  const envelope = {
    deviceId: parseDeviceId('dev-1')!,
    key: 'k',
    publicKey: '',
    nonce: 1,
    createdUs,
    receivedUs: createdUs,
    digestBase64: undefined,
    signature: NOTHING,
    signed: NOTHING,
    content: Buffer.from(JSON.stringify(records)),
  };
  const options = { maxReadingAgeUs: 604_800e6, maxReadingAheadUs: 30e6, chunksEnabled };
  const result = verifyEnvelope({ ...envelope, mediaType: SENML_JSON }, { verify: () => true }, options);
  assert.ok(result.kind === 'verified', JSON.stringify(result));
  const ownTimes = result.relative === undefined ? [] : ['own_times', `17 ${result.relative}`];
  return parsePackLogEntry(['pack', result.pack, ...ownTimes])!;
}

const rowsOf = (pack: PackColumns) => {
  const { metric, time_us: timesUs, value, sum } = expandChunks(pack);
  return metric.map((each, index) => [pack.metrics[each], timesUs[index], value[index], sum?.[index] ?? null]);
};

/** Returns each chunk's metrics and sample count, after checking that the pack has the same readings as without chunks. */
function chunksOf(records: object[]) {
  const pack = admit(records);
  const plain = admit(records, false);
  assert.equal(plain.chunks, undefined);
  assert.equal(countReadings(pack), plain.metric.length);
  assert.deepEqual(rowsOf(pack).sort(), rowsOf(plain).sort());
  return (pack.chunks ?? []).map(
    ({ metrics, samples }) => `${metrics.map((index) => pack.metrics[index]).join()}:${samples}`,
  );
}

const series = (n: string, count: number, stepS = 0.01, more: object = {}) =>
  Array.from({ length: count }, (_, index) => ({ n, t: CREATED_S - 500 + index * stepS, v: index / 10, ...more }));

test('ordinary SenML becomes one chunk for the metrics that share their times, in its order', () => {
  const interleaved = series('x', 5).flatMap((record) => ['x', 'y', 'z'].map((n) => ({ ...record, n })));
  assert.deepEqual(chunksOf(interleaved), ['x,y,z:5']);
  assert.deepEqual(rowsOf(admit(interleaved)), rowsOf(admit(interleaved, false)));
  assert.deepEqual(chunksOf([...series('x', 5), ...series('p', 4, 0.5), ...series('y', 5), ...series('volts', 1)]), [
    'x,y:5',
    'p:4',
  ]);
});

test('texts, booleans, sums, positions, and short or unordered series stay single readings', () => {
  const others = [
    ...series('text', 4, 1, { v: undefined, vs: 'a' }),
    ...series('door', 4, 1, { v: undefined, vb: true }),
    ...series('energy', 4, 1, { s: 3 }),
    ...series('lat', 4, 1, { u: 'lat' }),
    ...series('lon', 4, 1, { u: 'lon' }),
    ...series('short', 3),
    ...series('backwards', 4, -1),
    ...series('slow', 6, 30),
  ];
  assert.deepEqual(chunksOf(others), []);
  assert.deepEqual(chunksOf([...others, ...series('x', 4)]), ['x:4']);
});

test('a chunk spans at most a minute', () => {
  assert.deepEqual(chunksOf(series('x', 124, 1)), ['x:61', 'x:61']);
});

test('relative times shift a chunk as a whole, and a partly relative pack has no chunks', () => {
  const relative = [{ n: 'x', t: -1, dt_: 0.1, vi_: [1, 2, 3, 4] }];
  assert.deepEqual(chunksOf(relative), ['x:4']);
  assert.equal(admit(relative).chunks?.[0]?.firstUs, (CREATED_S - 1) * 1e6 + 17);
  assert.deepEqual(chunksOf([...series('x', 5), { n: 'volts', v: 3 }]), []);
});
