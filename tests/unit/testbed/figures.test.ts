import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NONE, withClasses } from '../../../testbed/report/figures.ts';
import { finishReport } from '../../../testbed/report/report.ts';

const CLASSES = {
  correctness: { lost: NONE, siren_ms: { atMost: 250, margin: 1 } },
  regression: { rate: { atLeast: 10, goal: 20 } },
  information: { p99_ms: { atMost: 50 } },
};
const SOUND = { lost: 0, siren_ms: 250, rate: 10, p99_ms: 50, devices: 3 };

function judge(changes: object, skipped: string[] = []) {
  const report = withClasses({ fields: { ...SOUND, ...changes } }, CLASSES, skipped);
  if (finishReport(report).problems.length > 0) return 'fails';
  return finishReport(report, true).problems.length > 0 ? 'fails if strict' : 'passes';
}

test('only a wrong outcome, or a promise missed by more than its margin, fails without --strict', () => {
  assert.equal(judge({}), 'passes');
  for (const miss of [{ lost: 1 }, { siren_ms: 501 }]) assert.equal(judge(miss), 'fails');
  for (const miss of [{ rate: 1 }, { p99_ms: 999 }, { siren_ms: 500 }]) assert.equal(judge(miss), 'fails if strict');
});

test('a missing figure of any class fails, unless the options left it out', () => {
  for (const missing of [{ lost: null }, { rate: NaN }, { p99_ms: Infinity }, { p99_ms: undefined }]) {
    assert.equal(judge(missing), 'fails');
    assert.equal(judge(missing, Object.keys(missing)), 'passes');
  }
});

test('the JSON has the class of each figure, the limits, the goals and the warnings', () => {
  const fields = { ...SOUND, p99_ms: 51 };
  assert.deepEqual(JSON.parse(JSON.stringify(finishReport(withClasses({ fields }, CLASSES)).fields)), {
    ...fields,
    limits: { lost: 0, siren_ms: 250, rate: 10, p99_ms: 50 },
    goal: { rate: 20 },
    class: {
      lost: 'correctness',
      siren_ms: 'correctness',
      rate: 'regression',
      p99_ms: 'information',
      devices: 'information',
    },
    higher_is_better: ['rate'],
    warnings: ['p99_ms is 51, above 50'],
  });
});
