import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareCursors, FIRST_CURSOR, parseCursor } from '../../../../contracts/alerts/cursor.ts';

test('a cursor is the id of an entry, as Redis writes it', () => {
  assert.deepEqual(parseCursor('1795250000000-12'), { ms: 1_795_250_000_000, seq: 12 });
  assert.deepEqual(parseCursor('9007199254740991-9007199254740991'), { ms: 2 ** 53 - 1, seq: 2 ** 53 - 1 });
  assert.deepEqual(parseCursor(FIRST_CURSOR), { ms: 0, seq: 0 });
  const others = [
    '',
    '1',
    '1-',
    '-1',
    '01-0',
    '1-00',
    '1-0-0',
    ' 1-0',
    '1-0 ',
    '9007199254740992-0',
    '0-9007199254740992',
  ];
  for (const text of others) assert.equal(parseCursor(text), undefined, text);
});

test('cursors have the order of their times, and of their numbers within one', () => {
  const sorted = ['2-0', '10-0', '1-10', '1-9']
    .map((text) => parseCursor(text) ?? assert.fail(text))
    .sort(compareCursors);
  assert.deepEqual(
    sorted.map(({ ms, seq }) => `${ms}-${seq}`),
    ['1-9', '1-10', '2-0', '10-0'],
  );
  assert.equal(compareCursors({ ms: 1, seq: 2 }, { ms: 1, seq: 2 }), 0);
});
