import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseDeviceId } from '../../../../../../core/identity/ids.ts';
import { parsePack } from '../../../../../../testbed/readings/parse-pack.ts';
import { explainTimeUnitError } from '../../../../../../core/telemetry/senml/errors/time-unit.ts';

const CREATED_S = 1_797_531_926;
const context = {
  deviceId: parseDeviceId('dev-1')!,
  createdUs: CREATED_S * 1e6,
  maxAgeUs: 604_800e6,
  maxAheadUs: 30e6,
};

test('a time in a finer unit is refused with that unit and with what to write', () => {
  for (const [time, expected] of [
    [1_797_531_926_123, '1797531926123 is a time in milliseconds; write it in seconds: 1797531926.123'],
    [1_797_531_926_123_456, '1797531926123456 is a time in microseconds; write it in seconds: 1797531926.123456'],
    [1_797_531_926e9, '1797531926000000000 is a time in nanoseconds; write it in seconds: 1797531926'],
  ] as const) {
    for (const [record, pointer] of [
      [{ t: time }, '/0/t'],
      [{ bt: time }, '/0'],
    ] as const) {
      const parsed = parsePack([{ n: 'x', v: 1, ...record }], context);
      assert.deepEqual(parsed, { ok: false, error: [{ pointer, detail: `x: ${expected}` }] });
    }
  }
});

test('what may be seconds, or is no time in any unit, is not explained', () => {
  for (const time of [0, -5, CREATED_S, 4e9, 9.9e10, 1e20, 1e300]) assert.equal(explainTimeUnitError(time), undefined);
});
