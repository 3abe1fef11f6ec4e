import { test } from 'node:test';
import { isFirstRun } from './first-run.ts';

test('a service stops', () => {
  if (isFirstRun('throwing-late')) setTimeout(() => JSON.parse('a forgotten timer'), 100);
});
