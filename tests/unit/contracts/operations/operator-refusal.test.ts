import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OPERATOR_REFUSALS } from '../../../../contracts/operations/operator-refusal.ts';
import { PROBLEM_CODES, problemOf } from '../../../../contracts/protocol/problem.ts';

test('a code that devices know too has the same status for operators', () => {
  const shared = PROBLEM_CODES.filter((code) => code in OPERATOR_REFUSALS);
  assert.ok(shared.includes('device-exists') && shared.includes('not-found'));
  for (const code of shared) {
    assert.equal(Object.entries(OPERATOR_REFUSALS).find(([name]) => name === code)?.[1], problemOf(code).status, code);
  }
});
