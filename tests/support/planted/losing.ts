import assert from 'node:assert/strict';
import { test } from 'node:test';
import { auditData } from '../data-audit.ts';
import { isFirstRun } from './first-run.ts';

test('a fleet reports', async () => {
  // A failed disposal wraps the audit's error.
  using _server = { [Symbol.dispose]: () => assert.ok(!isFirstRun('closing'), 'the server did not stop') };
  await auditData(() => assert.ok(!isFirstRun('losing')));
});
