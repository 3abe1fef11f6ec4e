import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { OPERATION_ERROR_STATUS } from '../../../contracts/operations/error-codes.ts';
import { PROBLEM_CODES } from '../../../contracts/protocol/problem.ts';
import { listSettingDescriptions } from '../../../generate/docs/configuration-table.ts';
import { listMetricDescriptions } from '../../../generate/docs/metrics-page.ts';
import { findPages } from '../../support/pages.ts';

/** What tables explain, by the names at the head of each row, with the pages that have such a row. */
const explained = new Map<string, Set<string>>();
for (const page of findPages()) {
  for (const [, cell = ''] of readFileSync(page, 'utf8').matchAll(/^\| (?:[\d, ]+ \| )?([^|]+) \|/gm)) {
    // The whole cell: a row about something else may name it too.
    if (!/^(?:`[^`]+`(?:, )?)+$/.test(cell)) continue;
    for (const [, name = ''] of cell.matchAll(/`([^`]+)`/g)) {
      explained.set(name, (explained.get(name) ?? new Set()).add(page));
    }
  }
}

function assertOnlyOn(page: string, names: readonly string[], others: readonly string[] = []): void {
  assert.ok(names.length > 20);
  const faults = names.flatMap((name) => {
    const pages = [...(explained.get(name) ?? [])].filter((each) => !others.includes(each));
    return pages.length === 1 && pages[0] === page ? [] : [`${name}: ${pages.join(', ') || 'nowhere'}`];
  });
  assert.deepEqual(faults, []);
}

test('every setting is explained on one page', () => {
  assertOnlyOn(
    'docs/configuration.md',
    listSettingDescriptions().map(({ name }) => name),
  );
});

test('every metric is explained on one page', () => {
  assertOnlyOn(
    'docs/metrics.md',
    listMetricDescriptions().map(({ name }) => name),
  );
});

test('every error code is explained on one page: for devices, and for programs that use the API', () => {
  // Kinds of security events and reasons of dead letters may have the same name.
  // docs/devices.md says what operators do about the most common codes.
  assertOnlyOn('docs/protocol.md', PROBLEM_CODES, ['docs/api.md', 'docs/devices.md', 'docs/security.md']);
  assertOnlyOn('docs/api.md', Object.keys(OPERATION_ERROR_STATUS), [
    'docs/devices.md',
    'docs/protocol.md',
    'docs/runbooks.md',
    'docs/security.md',
  ]);
});
