import assert from 'node:assert/strict';
import { test } from 'node:test';
import { detectClientAnomaly, type ClientRejections } from '../../../../core/access/client-anomalies.ts';

const LIMITS = { refused: 100, missing: 30, probes: 5, wrongPasswords: 10, accounts: 5 };
const QUIET: ClientRejections = {
  who: undefined,
  isShared: false,
  refused: 0,
  missing: 0,
  probes: 0,
  wrongPasswords: 0,
  accounts: 0,
};
const judge = (record: Partial<ClientRejections>) => detectClientAnomaly({ ...QUIET, ...record }, LIMITS);

test('a visitor is told by what tells most, once it is more than the limit', () => {
  assert.equal(judge({ refused: 100, missing: 30, probes: 5, wrongPasswords: 10, accounts: 5 }), undefined);
  assert.equal(judge({ refused: 101 }), 'refused-often');
  assert.equal(judge({ refused: 101, missing: 31 }), 'unknown-pages');
  assert.equal(judge({ refused: 101, missing: 31, probes: 6 }), 'weak-spots');
  assert.equal(judge({ refused: 101, wrongPasswords: 11 }), 'wrong-passwords');
  assert.equal(judge({ refused: 101, wrongPasswords: 11, accounts: 6 }), 'many-accounts');
});

test('where people are signed in only what nobody does by mistake counts', () => {
  assert.equal(judge({ isShared: true, refused: 5000, missing: 500 }), undefined);
  assert.equal(judge({ isShared: true, refused: 5000, probes: 6 }), 'weak-spots');
});
