import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  ADMITTED_PACK_FIELD,
  parseAdmittedPack,
  parsePackLogEntry,
} from '../../../../contracts/redis/admitted-pack.ts';
import { encodeRelativeTimeIndexes, TIME_OFFSET_FIELD } from '../../../../contracts/redis/time-offset.ts';
import { reportedPositionsOf } from '../../../../contracts/redis/pack-positions.ts';
import { parseDeviceId } from '../../../../core/identity/ids.ts';
import { parseMetricName } from '../../../../core/telemetry/reading.ts';
import { parsePack, type ResolvedReading } from '../../../../testbed/readings/parse-pack.ts';
import { serialiseReadingsAsPack } from '../../../../testbed/readings/serialise-readings.ts';

const relativeOf = (readings: readonly ResolvedReading[]) =>
  encodeRelativeTimeIndexes(
    readings.flatMap(({ isRelative }, index) => (isRelative ? [index] : [])),
    readings.length,
  );

const CREATED_US = 1_797_531_926e6;
const origin = { device: 'dev-1', key: 'thumbprint', nonce: 7, createdUs: CREATED_US, receivedUs: CREATED_US + 1 };

function resolve(records: readonly object[]): readonly ResolvedReading[] {
  const context = { deviceId: parseDeviceId('dev-1')!, createdUs: CREATED_US, maxAgeUs: 1e12, maxAheadUs: 3e7 };
  const pack = parsePack(records, context);
  assert.ok(pack.ok, JSON.stringify(pack));
  return pack.value;
}

/** As admission appends it. */
function entryOf(readings: readonly ResolvedReading[], number: number): string[] {
  const relative = relativeOf(readings);
  const pack = [ADMITTED_PACK_FIELD, serialiseReadingsAsPack(origin, readings)];
  return relative === '' ? pack : [...pack, TIME_OFFSET_FIELD, `${number} ${relative}`];
}

test('relative readings are moved by the number of their envelope, and absolute ones stay', async () => {
  const reading = fc.record({ timeUs: fc.integer({ min: 0, max: 2e15 }), isRelative: fc.boolean() });
  const readings = fc.array(reading, { minLength: 1, maxLength: 1000 });
  await fc.assert(
    fc.property(readings, fc.integer({ min: 1, max: 1_048_575 }), (given, number) => {
      const metric = parseMetricName('x')!;
      const pack = parsePackLogEntry(
        entryOf(
          given.map((each) => ({ metric, value: 1, ...each })),
          number,
        ),
      );
      assert.deepEqual(
        pack?.time_us,
        given.map(({ timeUs, isRelative }) => timeUs + (isRelative ? number : 0)),
      );
    }),
  );
});

test('a reading is relative without a time, with one below 2^28, and whatever part of it is the base time', () => {
  const records = [
    { n: 'none', v: 1 },
    { n: 'zero', v: 1, t: 0 },
    { n: 'earlier', v: 1, t: -2.5 },
    { n: 'absolute', v: 1, t: CREATED_US / 1e6 },
    { n: 'base', v: 1, bt: CREATED_US / 1e6 },
    { n: 'base-and-time', v: 1, t: -1 },
    { n: 'relative-base', v: 1, bt: -3, t: 1 },
  ];
  assert.equal(relativeOf(resolve(records)), '0,1,2,6');
  assert.equal(relativeOf(resolve(records.slice(0, 3))), 'all');
  assert.equal(relativeOf(resolve(records.slice(3, 6))), '');
});

test('a position stays whole, also when half of it has an absolute time', () => {
  const half = { n: 'lat', u: 'lat', v: 47.5 };
  const other = { n: 'lon', u: 'lon', v: 19 };
  const at = { t: CREATED_US / 1e6 };
  for (const [records, timeUs] of [
    [[half, other], CREATED_US + 5],
    [[half, { ...other, ...at }], CREATED_US],
    [[{ ...half, ...at }, other, { n: 'alt', u: 'm', v: 100 }], CREATED_US],
  ] as const) {
    const pack = parsePackLogEntry(entryOf(resolve(records), 5));
    assert.ok(pack !== undefined);
    assert.deepEqual(
      reportedPositionsOf(pack).map((position) => [position.timeUs, position.lat, position.lon]),
      [[timeUs, 47.5, 19]],
    );
  }
});

test('an entry without the field is read as it is, and one whose field means nothing cannot be read', () => {
  const [pack = '', json = ''] = entryOf(resolve([{ n: 'a', v: 1, t: 1_797_531_926 }]), 1);
  assert.deepEqual(parsePackLogEntry([pack, json]), parseAdmittedPack(json));
  for (const field of ['', '5', 'all', '5 ', '5 0,', '-5 all', '5 all ', '99999999 all', '5 0;1']) {
    assert.equal(parsePackLogEntry([pack, json, TIME_OFFSET_FIELD, field]), undefined, field);
  }
});

test('a relative time is moved also when it is the first one far into a long pack', () => {
  const absolute = Array.from({ length: 100 }, (_, index) => ({ n: `m${index}`, v: 1, t: CREATED_US / 1e6 }));
  const pack = parsePackLogEntry(entryOf(resolve([...absolute, { n: 'door', v: 1 }]), 17));
  assert.deepEqual(pack?.time_us.slice(99), [CREATED_US, CREATED_US + 17]);
});
