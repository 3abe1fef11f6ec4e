import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { CommandFailure } from '../../runtime/process/failure.ts';
import { groupOf, type Suite } from './groups.ts';

/**
 * Finds the suite's test files whose path contains one of the words, or all of them if there are no words. A word that
 * matches only in the other suite selects those files.
 */
export function selectTestFiles(suite: Suite, words: readonly string[]): string[] {
  const all = readdirSync('tests', { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.test.ts'))
    .map((path) => join('tests', path))
    .sort();
  const isOwn = (file: string): boolean => groupOf(file).suite === suite;
  if (words.length === 0) return all.filter(isOwn);
  const selected = new Set(
    words.flatMap((word) => {
      const matches = all.filter((file) => file.includes(word));
      return matches.some(isOwn) ? matches.filter(isOwn) : matches;
    }),
  );
  if (selected.size === 0) throw new CommandFailure(`No test file has ${words.join(' or ')} in its path.`);
  return all.filter((file) => selected.has(file));
}

/** The same seed gives the same order. */
export function shuffleTestFiles(files: readonly string[], seed: string): string[] {
  const rankOf = (file: string): string => createHash('sha256').update(`${seed} ${file}`).digest('hex');
  return files.toSorted((a, b) => rankOf(a).localeCompare(rankOf(b)));
}
