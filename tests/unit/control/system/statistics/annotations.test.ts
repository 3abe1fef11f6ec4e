import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findOfflinePeak } from '../../../../../control/system/statistics/annotations.ts';
import type { IngestStatsBucket } from '../../../../../control/system/statistics/intake-statistics.ts';

const COAST = { id: 'coast', name: 'Coast' };
const HILLS = { id: 'hills', name: 'Hills' };
const STEPS_S = [0, 3600, 7200];

/** Of 5 devices in each zone, looked at ten times. */
const stepOf = (step: number, zone: string, heard: number): IngestStatsBucket => {
  return { step, zones: [zone], readings: 0, packs: 0, samples: 10, devices: 50, heard: heard * 10 };
};
const found = (...coast: readonly number[]) =>
  findOfflinePeak(
    { stepsS: STEPS_S },
    coast.flatMap((heard, index) => [stepOf(index + 1, 'coast', heard), stepOf(index + 1, 'hills', 4)]),
    [HILLS, COAST, null],
  );

test('when most devices were missing is told with the zone of most of them', () => {
  assert.deepEqual(found(5, 1, 5), { from: '1970-01-01T01:00:00.000Z', devices: 5, zone: COAST });
});

test('a device that is always missing does not stand out', () => {
  assert.equal(found(4, 4, 4), null);
  assert.equal(found(4.5, 4, 4.5), null);
});

test('no zone is named for what is missing everywhere', () => {
  const everywhere = ['a', 'b', 'c'].map((zone) => stepOf(2, zone, 3));
  const zones = ['a', 'b', 'c'].map((id) => ({ id, name: id }));
  const silence = findOfflinePeak({ stepsS: STEPS_S }, everywhere, zones);
  assert.deepEqual([silence?.devices, silence?.zone], [6, null]);
});
