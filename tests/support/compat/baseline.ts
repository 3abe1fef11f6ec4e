import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { fixturePath, loadFixture } from './fixtures.ts';
import { INTENDED_BREAKS, type BaselinePart, type IntendedBreak } from './intended-breaks.ts';

/** A program that follows this release's manual keeps working, whichever release came last. */
export const BASELINE = '0.8.0';

interface Comparison<Recording> {
  /** What this source tree would leave as the baseline. */
  readonly record: () => Recording;
  /** Lists the changes that break a program of the baseline. */
  readonly compare: (recorded: Recording) => readonly string[];
}

/** Fails unless a part differs from the baseline by exactly its intended breaks. tests/fixtures/README.md says how to record it. */
export function assertKeepsBaseline<Recording>(part: BaselinePart, { record, compare }: Comparison<Recording>): void {
  const changelog = readFileSync('CHANGELOG.md', 'utf8');
  const name = `${part}.json.gz`;
  if (process.env['TELLTALE_TEST_RECORD'] === 'true') {
    const newest = /^## .*/m.exec(changelog)?.[0] ?? '';
    assert.ok(newest.startsWith(`## ${BASELINE} - 2`), `only the release ${BASELINE} can record it, not "${newest}"`);
    writeFileSync(fixturePath(BASELINE, name), gzipSync(JSON.stringify(record())), { flag: 'wx' });
  }
  const breaks = INTENDED_BREAKS.filter((each) => each.part === part);
  assert.deepEqual(findBrokenPromises(compare(loadFixture(BASELINE, name) as Recording), breaks, changelog), []);
}

/** Lists where the differences, the intended breaks and the changelog's upgrade steps disagree. */
export function findBrokenPromises(
  differences: readonly string[],
  breaks: readonly Omit<IntendedBreak, 'part'>[],
  changelog: string,
): readonly string[] {
  const intended = breaks.flatMap((each) => each.differences);
  const steps = listUpgradeSteps(changelog);
  return [
    ...differences.filter((each) => !intended.includes(each)).map((each) => `not in intended-breaks.ts: ${each}`),
    ...intended.filter((each) => !differences.includes(each)).map((each) => `intended, but not found: ${each}`),
    ...breaks.flatMap(({ step, differences: own }) => [
      ...(own.length === 0 ? [`names no difference: ${step}`] : []),
      ...(steps.includes(step) ? [] : [`not an upgrade step in CHANGELOG.md: ${step}`]),
    ]),
  ];
}

/** The bold words that begin each upgrade step of the releases after the baseline. */
function listUpgradeSteps(changelog: string): readonly string[] {
  const [later = ''] = changelog.split(`\n## ${BASELINE} `);
  return later
    .split(/^(?=#+ )/m)
    .filter((section) => section.startsWith('### Upgrade steps\n'))
    .flatMap((section) => [...section.matchAll(/^- \*\*(.+?)\*\*/gm)])
    .map(([, words = '']) => words.replaceAll(/\[([^\]]+)\]\([^)]+\)/g, '$1'));
}
