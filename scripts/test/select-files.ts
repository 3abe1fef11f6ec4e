import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { CommandFailure } from '../../runtime/process/failure.ts';
import { groupOf, type Suite } from './groups.ts';

function listTestFiles(): string[] {
  return readdirSync('tests', { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.test.ts'))
    .map((path) => join('tests', path))
    .sort();
}

/** `.ci/release` also has the groups of the full suite whose sweeps it runs whole. */
function isRunBy(suite: Suite, file: string): boolean {
  const group = groupOf(file);
  return suite === 'release' ? group.watches !== undefined : group.suite === suite;
}

/** Returns the files of `.ci/release` that have changed, or whose group watches a path that has. */
export function selectChangedFiles(changed: readonly string[]): string[] {
  return selectTestFiles('release', []).filter((file) =>
    changed.some((path) => path === file || groupOf(file).watches?.test(path) === true),
  );
}

/**
 * Returns the suite's test files, or else those whose path contains one of the words. Words search the quick and full
 * suites as one. They reach across to or from the release suite only if they match nothing else.
 */
export function selectTestFiles(suite: Suite, words: readonly string[]): string[] {
  const all = listTestFiles();
  if (words.length === 0) return all.filter((file) => isRunBy(suite, file));
  const isOwn = (file: string): boolean =>
    suite === 'release' ? isRunBy(suite, file) : groupOf(file).suite !== 'release';
  const selected = new Set(
    words.flatMap((word) => {
      const matches = all.filter((file) => file.includes(word));
      if (matches.length === 0) console.error(`No test file has ${word} in its path.`);
      return matches.some(isOwn) ? matches.filter(isOwn) : matches;
    }),
  );
  if (selected.size === 0) throw new CommandFailure('Use part of the path of a .test.ts file below tests/.');
  return all.filter((file) => selected.has(file));
}

/** The same seed gives the same order. */
export function shuffleTestFiles(files: readonly string[], seed: string): string[] {
  const rankOf = (file: string): string => createHash('sha256').update(`${seed} ${file}`).digest('hex');
  return files.toSorted((a, b) => rankOf(a).localeCompare(rankOf(b)));
}
