import assert from 'node:assert/strict';
import { test } from 'node:test';
import { slugifyName } from '../../../../core/text/slugify-name.ts';
import {
  formatTerminalSafeJson,
  escapeControlChars,
  escapeControlCharsPerLine,
} from '../../../../core/text/printable.ts';

test('a terminal shows control characters and does not obey them', () => {
  assert.equal(escapeControlChars('a\n\r\t\u0001\u001b[2J\u009bé'), 'a\\n\\r\\t\\x01\\x1b[2J\\x9bé');
  assert.equal(escapeControlCharsPerLine('a\nb\tc\n'), 'a\nb\\tc\n');
  const value = { text: '\u007f\u009f\u00a0' };
  assert.equal(formatTerminalSafeJson(value), '{"text":"\\u007f\\u009f\u00a0"}');
  assert.deepEqual(JSON.parse(formatTerminalSafeJson(value, 2)), value);
  assert.equal(formatTerminalSafeJson([1], 2), '[\n  1\n]');
});

test('an id reads as a name does', () => {
  for (const [name, id] of [
    ['Sirens of Ometepec', 'sirens-of-ometepec'],
    [' Ünïté № 5! ', 'unite-no-5'],
    [`${'a'.repeat(63)} b`, 'a'.repeat(63)],
    ['a'.repeat(70), 'a'.repeat(64)],
    ['警報', 'unnamed'],
  ] as const) {
    assert.equal(slugifyName(name), id);
  }
});

test('several signs in a row are one hyphen in an id', () => {
  assert.equal(slugifyName('Sirens, north & south'), 'sirens-north-south');
});
