import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isDelayedEnvelope, isLateReading, isStaleReading } from '../../../../core/telemetry/reading.ts';

const NOW_US = 1_795_250_000_000_000;
const SECOND_US = 1e6;

test('a reading is late when it was over a minute old as its envelope was signed', () => {
  const envelope = { createdUs: NOW_US, receivedUs: NOW_US + 500_000 };
  assert.equal(isLateReading(NOW_US - 60 * SECOND_US, envelope), false);
  assert.equal(isLateReading(NOW_US - 60 * SECOND_US - 1, envelope), true);
  assert.equal(isLateReading(NOW_US + 30 * SECOND_US, envelope), false);
});

test('an envelope was held when it took over five minutes, and makes all its readings late', () => {
  const onTheWay = (us: number) => ({ createdUs: NOW_US, receivedUs: NOW_US + us });
  assert.equal(isDelayedEnvelope(onTheWay(300 * SECOND_US)), false);
  assert.equal(isDelayedEnvelope(onTheWay(300 * SECOND_US + 1)), true);
  assert.equal(isLateReading(NOW_US, onTheWay(300 * SECOND_US)), false);
  assert.equal(isLateReading(NOW_US, onTheWay(300 * SECOND_US + 1)), true);
});

test('a clock that is up to 300 s behind or 30 s ahead makes nothing late', async () => {
  const errorUs = fc.integer({ min: -30 * SECOND_US, max: 300 * SECOND_US });
  const ageUs = fc.integer({ min: 0, max: 60 * SECOND_US });
  await fc.assert(
    fc.property(errorUs, ageUs, (behindUs, age) => {
      const createdUs = NOW_US - behindUs;
      assert.equal(isLateReading(createdUs - age, { createdUs, receivedUs: NOW_US }), false);
    }),
  );
});

test('a reading is old a minute after its time', () => {
  assert.equal(isStaleReading(NOW_US, NOW_US + 60 * SECOND_US), false);
  assert.equal(isStaleReading(NOW_US, NOW_US + 60 * SECOND_US + 1), true);
});
