import assert from 'node:assert/strict';
import { test } from 'node:test';
import { worstTimeError } from '../../../support/miniseed-traces.ts';
import { missingRecording, recordedReadings } from '../../../support/recorded-quake.ts';
import { encode, lengthsOf } from '../../../support/encode-channel.ts';

test('the OpenEEW sensor that states 31.25 Hz and delivers 30.05 gives one trace', { skip: missingRecording }, () => {
  const timesUs: number[] = [];
  for (const { device, metric, timeUs } of recordedReadings({ origin_us: 0, start_us: 0, speed: 1 })) {
    if (device === 'openeew-023' && metric === 'acc_z') timesUs.push(timeUs);
  }
  const { traces } = encode(timesUs, { perMessage: 32 });
  assert.deepEqual(lengthsOf(traces), [282 * 32]);
  assert.ok(worstTimeError(traces, timesUs) < 0.65);
});
