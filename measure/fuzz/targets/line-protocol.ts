import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { parseDeviceId } from '../../../core/identity/ids.ts';
import { parseMetricName } from '../../../core/telemetry/reading.ts';
import { createMessageDecoder } from '../../../services/gateway/sources/message-decoder.ts';
import { unicodeStringArbitrary } from '../arbitraries/any-text.ts';
import { mutatedText } from '../arbitraries/mutated.ts';
import { createFuzzTarget } from '../fuzz-target.ts';

const LINES = [
  'climate,device=fridge,room=a\\ b temperature=4.5,open=t,count=7i,total=7u 1800000000000000000',
  'm\\,x,host=pi note="say \\"hi\\"\nthere",value=-1e3\r\n# comment\nm,host=pi v=1',
  '%,domain=sensor,entity_id=attic value=50,device_class_str="humidity"',
];
const PIECES = ['\\', '"', ',', '=', ' ', '\n', '\0', '__proto__', '1e999', '9223372036854775808'];
const LAST_LINE = 'last,device=witness v=1';
const bodies = fc.oneof(
  { weight: 4, arbitrary: mutatedText(LINES, PIECES) },
  unicodeStringArbitrary({ maxLength: 140 }),
);

export const lineProtocolTarget = createFuzzTarget('line-protocol', bodies, (body) => {
  const message = { at: 1_800_000_000, path: '/write', payload: `${body}\n${LAST_LINE}` };
  const { source, readings, dropped } = createMessageDecoder().decode(message);
  assert.equal(source, 'line-protocol', dropped[0]?.message);
  assert.ok(
    readings.some(({ device }) => device === 'witness'),
    'a good line was lost',
  );
  for (const { device, metric, value, time } of readings) {
    assert.ok(parseDeviceId(device) && parseMetricName(metric), `invalid names: ${device} ${metric}`);
    assert.ok(Number.isFinite(Number(value)) && Number.isFinite(time), 'not a finite number');
  }
});
