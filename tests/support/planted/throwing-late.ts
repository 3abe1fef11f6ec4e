import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFirstRun } from './first-run.ts';

test('a service stops', () => {
  if (isFirstRun('throwing-late')) setTimeout(() => assert.fail('a forgotten timer'), 100);
});
