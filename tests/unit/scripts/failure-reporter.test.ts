import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';

const REPORTER = new URL('../../../scripts/test/failure-reporter.js', import.meta.url).href;
const TESTS = `
  const { describe, test } = require('node:test');
  test('chosen replay', { skip: 'no recordings' });
  test('chosen and run', { skip: false }, () => {});
  test('left out by the filter', () => {});
  test('chosen pooler', (context) => context.skip('no pooler'));
  describe('chosen suite', { skip: 'no recordings' }, () => {});
`;

test('the runner lists the skipped tests by their reason, but not those that a filter leaves out', () => {
  const args = [`--test-reporter=${REPORTER}`, '--test-name-pattern=chosen', '--eval', TESTS];
  const { stdout } = spawnSync(process.execPath, args, { encoding: 'utf8', env: {} });
  assert.deepEqual(
    stdout
      .trimEnd()
      .split('\n')
      .filter((line) => !line.startsWith('ℹ')),
    ['Skipped (no recordings):', '  chosen replay', '  chosen suite', 'Skipped (no pooler):', '  chosen pooler'],
  );
});
