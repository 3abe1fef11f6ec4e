import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseDeviceName } from '../../../../core/identity/device-name.ts';

test('a device has a name of up to 100 characters in any script, and the same letters are the same name', () => {
  for (const [text, name] of [
    ['  Boiler, 2nd floor ', 'Boiler, 2nd floor'],
    ['Ku\u0308hlraum 冷', 'K\u00fchlraum 冷'],
    ['🌊'.repeat(100), '🌊'.repeat(100)],
    ['', ''],
  ] as const) {
    assert.deepEqual(parseDeviceName(text), { ok: true, value: name });
  }
});

test('a name is refused for what would be read as something else', () => {
  const control = 'has control characters or a line break in it: leave them out';
  for (const [text, error] of [
    ['a\nb', control],
    ['a\u2028b', control],
    ['a\u2029b', control],
    ['a\u202eb', control],
    ['a\u2066b', control],
    ['K\ufffdhlraum', 'has characters that were decoded wrongly: set the terminal to UTF-8'],
    ['🌊'.repeat(101), 'has 101 characters, and 100 is the most'],
  ] as const) {
    assert.deepEqual(parseDeviceName(text), { ok: false, error });
  }
});
