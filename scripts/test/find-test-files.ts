import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/** Finds the test files whose path contains any of the patterns, or all if there are none. */
export function findTestFiles(patterns: readonly string[]): readonly string[] {
  return readdirSync('tests', { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.test.ts'))
    .map((path) => join('tests', path))
    .filter((path) => patterns.length === 0 || patterns.some((pattern) => path.includes(pattern)))
    .sort();
}
