import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findCoveringTests, selectClosestTests } from '../../../measure/mutation/find-test-files.ts';

test('a change in what a module loads is tried by its own tests, wherever the project lies', () => {
  const [far, near, own] = ['core/geo/units', 'core/text/other', 'core/text/units'].map(
    (name) => `tests/unit/${name}.test.ts`,
  ) as [string, string, string];
  assert.deepEqual(selectClosestTests('/elsewhere/core/text/units.ts', [far, near, own]), [own, near]);
  assert.deepEqual(selectClosestTests('/elsewhere/core/time/units.ts', [far, near]), [far, near]);
});

test('tests are found that do not stand where their sources do', () => {
  assert.ok(findCoveringTests(['contracts/operations/account.ts']).includes('tests/unit/contracts/operations.test.ts'));
});

test('simulations are found too, and run after the unit tests', () => {
  const source = 'core/detection/signal/geophone.ts';
  assert.deepEqual(selectClosestTests(`/elsewhere/${source}`, findCoveringTests([source])).slice(0, 2), [
    'tests/unit/core/detection/signal/geophone.test.ts',
    'tests/simulation/core/detection/signal/geophone.test.ts',
  ]);
});
