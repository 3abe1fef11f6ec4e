import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OPERATION_ERROR_STATUS } from '../../../../contracts/operations/error-codes.ts';
import { PROBLEM_CODES, createProblemDetails } from '../../../../contracts/protocol/problem.ts';

test('a code that devices know too has the same status for operators', () => {
  const shared = PROBLEM_CODES.filter((code) => code in OPERATION_ERROR_STATUS);
  assert.ok(shared.includes('device-exists') && shared.includes('not-found'));
  for (const code of shared) {
    assert.equal(
      Object.entries(OPERATION_ERROR_STATUS).find(([name]) => name === code)?.[1],
      createProblemDetails(code).status,
      code,
    );
  }
});
