import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseDeviceId } from '../../../../core/identity/ids.ts';
import { parsePack, type ResolvedReading } from '../../../../testbed/readings/parse-pack.ts';

const CREATED_S = 1_734_567_891;
const context = { deviceId: parseDeviceId('dev-1')!, createdUs: CREATED_S * 1e6, maxAgeUs: 60e6, maxAheadUs: 30e6 };

function readingsOf(...records: readonly object[]): readonly ResolvedReading[] {
  const parsed = parsePack(records, context);
  assert.ok(parsed.ok);
  return parsed.value;
}

test('a base name and a base sum hold for the records behind them', () => {
  const readings = readingsOf({ bn: 'meter_', bs: 100, n: 'a', s: 1 }, { n: 'b', s: 2 }, { n: 'c', v: 3 });
  assert.deepEqual(
    readings.map(({ metric, sum }) => `${metric} ${sum}`),
    ['meter_a 101', 'meter_b 102', 'meter_c 100'],
  );
});

test('an absolute time in a position holds for its other parts, and for nothing else', () => {
  const [lat, lon, level] = [
    { n: 'lat', u: 'lat', v: 47 },
    { n: 'lon', u: 'lon', v: 19 },
    { n: 'level', v: 1 },
  ];
  const relative = (...records: readonly object[]) => readingsOf(...records).map(({ isRelative }) => isRelative);
  assert.deepEqual(relative({ ...lat, t: CREATED_S }, lon, level), [false, false, true]);
  assert.deepEqual(relative(lat, lon, { ...level, t: CREATED_S }), [true, true, false]);
});

test('a doubt says whether it is about a text or a unit, and a plain word raises none', () => {
  const readings = readingsOf({ n: 'level', vs: '4,5' }, { n: 'temp', u: 'C', v: 21 }, { n: 'fault', vs: 'none' });
  assert.deepEqual(
    readings.map(({ warning: doubt }) => doubt?.about),
    ['text', 'unit', undefined],
  );
});
