import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BASELINE, findBrokenPromises } from '../../support/compat/baseline.ts';

const CHANGELOG = `# Changelog

## 99.0.0 - unreleased

### Upgrade steps

- **The field \`a\` is [now \`b\`](docs/api.md#b).** Rename it.

### Changes

- **A mere change.**

## ${BASELINE} - 2027-01-10

### Upgrade steps

- **A step that the baseline already had.**
`;
const RENAMED = { differences: ['a: removed'], step: 'The field `a` is now `b`.' };

test('a difference passes if it is intended, and the changelog has its step', () => {
  assert.deepEqual(findBrokenPromises(['a: removed'], [RENAMED], CHANGELOG), []);
});

test('a difference without an entry fails', () => {
  assert.deepEqual(findBrokenPromises(['a: removed', 'data.a: removed'], [RENAMED], CHANGELOG), [
    'not in intended-breaks.ts: data.a: removed',
  ]);
});

test('an entry that matches no difference fails', () => {
  assert.deepEqual(findBrokenPromises([], [RENAMED], CHANGELOG), ['intended, but not found: a: removed']);
  assert.deepEqual(findBrokenPromises([], [{ ...RENAMED, differences: [] }], CHANGELOG), [
    `names no difference: ${RENAMED.step}`,
  ]);
});

test('an entry fails unless its step is an upgrade step of a release after the baseline', () => {
  for (const step of ['', 'The field', 'A mere change.', 'A step that the baseline already had.'])
    assert.deepEqual(findBrokenPromises(['a: removed'], [{ ...RENAMED, step }], CHANGELOG), [
      `not an upgrade step in CHANGELOG.md: ${step}`,
    ]);
});
