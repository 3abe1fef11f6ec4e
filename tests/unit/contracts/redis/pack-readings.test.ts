import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseAdmittedPack } from '../../../../contracts/redis/admitted-pack.ts';
import { pickReadings } from '../../../../core/telemetry/chunk/pack-columns.ts';
import { parseMetricName } from '../../../../core/telemetry/reading.ts';
import { toNumericReadings } from '../../../../contracts/redis/pack-readings.ts';
import { serialiseReadingsAsPack } from '../../../../testbed/readings/serialise-readings.ts';

const metric = (name: string) => parseMetricName(name) ?? assert.fail(name);
const ORIGIN = { device: 'dev-1', key: 'k', nonce: 7, createdUs: 1, receivedUs: 2 };
const READINGS = [
  { metric: metric('level'), timeUs: 10, unit: 'm', value: 4.5 },
  { metric: metric('open'), timeUs: 10, value: true },
  { metric: metric('door'), timeUs: 10, value: 'ajar' },
  { metric: metric('open'), timeUs: 11, value: false },
  { metric: metric('energy'), timeUs: 11, unit: 'J', sum: 3 },
  { metric: metric('y'), timeUs: 12, unit: 'lat', value: 47.5 },
  { metric: metric('x'), timeUs: 12, unit: 'lon', value: 19.25 },
];
const TEXT = serialiseReadingsAsPack(ORIGIN, READINGS);
const PACK = parseAdmittedPack(TEXT) ?? assert.fail(TEXT);
const numericOf = (pack: typeof PACK) => toNumericReadings(pack).filter(({ position }) => position === undefined);

test('a pack lies in the log as columns', () => {
  assert.deepEqual(JSON.parse(TEXT), {
    device: 'dev-1',
    key: 'k',
    nonce: 7,
    created_us: 1,
    received_us: 2,
    metrics: ['level', 'open', 'door', 'energy', 'y', 'x'],
    units: ['m', null, null, 'J', 'lat', 'lon'],
    metric: [0, 1, 2, 1, 3, 4, 5],
    time_us: [10, 10, 10, 11, 11, 12, 12],
    value: [4.5, true, 'ajar', false, null, 47.5, 19.25],
    sum: [null, null, null, null, 3, null, null],
  });
  assert.equal('sum' in JSON.parse(serialiseReadingsAsPack(ORIGIN, READINGS.slice(0, 2))), false);
});

test('rules see numbers, and true and false as 1 and 0; texts and sums are nothing to compare', () => {
  assert.deepEqual(
    numericOf(PACK).map(({ device, metric: name, timeUs, value }) => [device, name, timeUs, value]),
    [
      ['dev-1', 'level', 10, 4.5],
      ['dev-1', 'open', 10, 1],
      ['dev-1', 'open', 11, 0],
      ['dev-1', 'y', 12, 47.5],
      ['dev-1', 'x', 12, 19.25],
    ],
  );
  assert.deepEqual(
    numericOf(PACK).map(({ unit = 'none' }) => unit),
    ['m', 'none', 'none', 'lat', 'lon'],
  );
  assert.deepEqual(toNumericReadings({ ...PACK, time_us: [], metrics: [] }), [], 'columns that do not fit');
  assert.deepEqual(toNumericReadings({ ...PACK, metrics: [] }), []);
  assert.deepEqual(toNumericReadings({ ...PACK, time_us: [] }), []);
  assert.deepEqual(
    toNumericReadings(PACK)
      .slice(5)
      .map(({ device, timeUs, value, position }) => [device, timeUs, value, position]),
    [['dev-1', 12, 0, { lat: 47.5, lon: 19.25 }]],
  );
});

test('a part of a pack has the same columns with fewer readings', () => {
  assert.deepEqual(pickReadings(PACK, [4, 0]), {
    ...PACK,
    metric: [0, 3],
    time_us: [10, 11],
    value: [4.5, null],
    sum: [null, 3],
  });
  const { sum: _sum, ...without } = PACK;
  assert.equal('sum' in pickReadings(without, [0]), false);
});

test('an entry whose columns do not fit, or have what they cannot, is refused', () => {
  const isRead = (changes: object) => parseAdmittedPack(JSON.stringify({ ...PACK, ...changes })) !== undefined;
  const least = { metrics: ['a'], units: [null], metric: [0], time_us: [1], value: [null], sum: undefined };
  assert.equal(isRead(least), true);
  for (const wrong of [
    { units: [] },
    { time_us: [] },
    { value: [1, 2] },
    { metric: [-1] },
    { metric: [1] },
    { metric: [0.5] },
    { sum: [] },
    { sum: ['x'] },
    { value: [{}] },
    { metrics: ['a b'] },
    { units: [7] },
    { time_us: [1.5] },
  ]) {
    assert.equal(isRead({ ...least, ...wrong }), false, JSON.stringify(wrong));
  }
  const many = (count: number) => {
    const column = <T>(item: T) => Array.from({ length: count }, () => item);
    return { ...least, metric: column(0), time_us: column(1), value: column(1) };
  };
  assert.equal(isRead(many(1000)), true);
  assert.equal(isRead(many(1001)), false);
});
