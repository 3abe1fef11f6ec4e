import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgeRegressions, type Sample } from '../../../../measure/regression/judge-regressions.ts';

const SAME = { current: 110, release: 100, control: 104 };
const SLOWER = { current: 140, release: 100, control: 104 };
const NOISY = { current: 140, release: 100, control: 135 };

/** Also asserts that exactly these runs are asked for. */
async function judge(runs: readonly Sample[], faults = {}) {
  const waiting = [...runs];
  const measure = () => Promise.resolve({ samples: { cpu: waiting.shift() ?? assert.fail('an extra run') }, faults });
  const { fields, problems, warnings } = await judgeRegressions(measure, () => undefined);
  assert.deepEqual(waiting, []);
  const { failed, inconclusive } = fields as Record<'failed' | 'inconclusive', string[]>;
  assert.deepEqual([problems.length, warnings?.length], [failed.length, inconclusive.length]);
  return { failed, inconclusive };
}

const PASSED = { failed: [], inconclusive: [] };
const FAILED = { failed: ['cpu'], inconclusive: [] };
const INCONCLUSIVE = { failed: [], inconclusive: ['cpu'] };

test('a regression fails only if a second run shows it too', async () => {
  assert.deepEqual(await judge([SAME]), PASSED);
  assert.deepEqual(await judge([SLOWER, SAME]), INCONCLUSIVE);
  assert.deepEqual(await judge([SLOWER, SLOWER]), FAILED);
});

test('a release that differs from itself is measured again, and hides no regression beyond that noise', async () => {
  assert.deepEqual(await judge([NOISY, SAME]), PASSED);
  assert.deepEqual(await judge([NOISY, NOISY]), INCONCLUSIVE);
  assert.deepEqual(await judge([SLOWER, { ...NOISY, current: 200 }]), FAILED);
});

test('a rate regresses by falling', async () => {
  const fallen = { ...SAME, current: 70, isHigherBetter: true };
  assert.deepEqual(await judge([{ ...SLOWER, isHigherBetter: true }]), PASSED);
  assert.deepEqual(await judge([fallen, fallen]), FAILED);
});

test('a fault or a missing figure fails without a second run', async () => {
  assert.deepEqual((await judge([SLOWER], { lost: 'lost is 1' })).failed, ['lost']);
  assert.deepEqual(await judge([{ ...SAME, current: NaN }]), FAILED);
  assert.deepEqual(await judge([{ ...SAME, control: 0 }]), FAILED);
});
