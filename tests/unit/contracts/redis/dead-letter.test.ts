import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toDeadLetterStreamFields, parseDeadLetter } from '../../../../contracts/redis/dead-letter.ts';

const LETTER = { reason: 'unit-conflict', entry: '1-0', error: 'in m before', pack: 'reason' } as const;

test('a dead letter is read as it was written, also one whose pack is the name of a field', () => {
  const fields = toDeadLetterStreamFields(LETTER);
  assert.deepEqual(fields, ['reason', 'unit-conflict', 'entry', '1-0', 'error', 'in m before', 'pack', 'reason']);
  assert.deepEqual(parseDeadLetter(fields), LETTER);
  assert.deepEqual(parseDeadLetter(['pack', 'entry', 'entry', '1-0']), {
    reason: '',
    entry: '1-0',
    error: '',
    pack: 'entry',
  });
});

test('an entry that cannot be read is kept with both of its fields', () => {
  const fields = toDeadLetterStreamFields({ ...LETTER, reason: 'unreadable', ownTimes: '5 all' });
  assert.deepEqual(fields.slice(6), ['pack', 'reason', 'own_times', '5 all']);
});

test('fields that are missing are empty, and a reason of a later release is kept', () => {
  assert.deepEqual(parseDeadLetter(['reason', 'too-new', 'entry']), {
    reason: 'too-new',
    entry: '',
    error: '',
    pack: '',
  });
});
