import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { formatTerminalSafeJson, escapeControlChars, escapeControlCharsPerLine } from '../../../core/text/printable.ts';
import { unicodeStringArbitrary } from '../../../measure/fuzz/arbitraries/any-text.ts';

test('control characters are shown and not obeyed', () => {
  assert.equal(escapeControlChars('a\u001b[2Jb\r\nc\td\u0007\u007f\u009b1m'), 'a\\x1b[2Jb\\r\\nc\\td\\x07\\x7f\\x9b1m');
  assert.equal(escapeControlChars('Erdbeben in Köln, 地震 🌋'), 'Erdbeben in Köln, 地震 🌋');
  assert.equal(escapeControlCharsPerLine('one\ntwo\u001b'), 'one\ntwo\\x1b');
});

test('no text has a control character then, and to do it twice changes nothing', async () => {
  await fc.assert(
    fc.property(unicodeStringArbitrary(), (text) => {
      const shown = escapeControlChars(text);
      assert.doesNotMatch(shown, /\p{Cc}/u);
      assert.equal(escapeControlChars(shown), shown);
    }),
  );
});

test('JSON means the same, and has no control character either', async () => {
  await fc.assert(
    fc.property(unicodeStringArbitrary(), (text) => {
      const json = formatTerminalSafeJson({ [text]: text });
      assert.doesNotMatch(json, /\p{Cc}/u);
      assert.deepEqual(JSON.parse(json), JSON.parse(JSON.stringify({ [text]: text })));
    }),
  );
});
