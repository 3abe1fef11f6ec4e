import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';

const UNIT_TESTS = join('tests', 'unit');
/** The tests without servers. Each folder mirrors the source. */
const TEST_FOLDERS = [UNIT_TESTS, join('tests', 'simulation')];
const TESTED_ELSEWHERE: Readonly<Record<string, readonly string[]>> = {
  [join('contracts', 'operations')]: [join(UNIT_TESTS, 'contracts', 'operations.test.ts')],
  // Rule kinds are tested through the worker that evaluates them.
  [join('core', 'detection')]: [join('tests', 'simulation', 'services', 'worker', 'rule-kinds.test.ts')],
};
const IMPORT = /(?:from|import) '(\.[^']+)'/g;

/**
 * Finds the tests in or below the sources' folders that import one of them, directly or not. Hundreds of other
 * tests import the smallest modules too, but they are slow and kill few of their mutants. Unit tests come first,
 * so that a simulation runs only for the mutants that survive them.
 */
export function findCoveringTests(sources: readonly string[]): readonly string[] {
  const wanted = new Set(sources.map((path) => resolve(path)));
  const folders = [...new Set(sources.map((path) => relative(process.cwd(), dirname(path))))];
  const files = folders.flatMap((folder) => [
    ...TEST_FOLDERS.flatMap((tests) => filesBelow(join(tests, folder))),
    ...(TESTED_ELSEWHERE[folder] ?? []),
  ]);
  return [...new Set(files)]
    .filter((path) => path.endsWith('.test.ts') && importsOf(resolve(path)).some((each) => wanted.has(each)))
    .sort((a, b) => Number(b.startsWith(UNIT_TESTS)) - Number(a.startsWith(UNIT_TESTS)) || (a < b ? -1 : 1));
}

/**
 * Narrows the tests for a mutant, because loading all that cover it takes seconds: the source's own test first, then
 * those of its folder, or all of them if the folder has none.
 * @param source path in the project; the tests run in a copy
 */
export function selectClosestTests(source: string, files: readonly string[]): readonly string[] {
  const rankOf = (file: string): number => {
    const tested = file.replace(/^tests\/\w+/, '').replace(/\.test\.ts$/, '.ts');
    if (source.endsWith(tested)) return 0;
    return dirname(source).endsWith(dirname(tested)) ? 1 : 2;
  };
  const own = [0, 1].flatMap((rank) => files.filter((file) => rankOf(file) === rank));
  return own.length === 0 ? files : own;
}

function filesBelow(folder: string): readonly string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((path) => join(folder, path));
}

function importsOf(file: string): readonly string[] {
  const found = new Set([file]);
  // Set iteration also visits entries added during the loop.
  for (const path of found) {
    for (const [, name = ''] of readFileSync(path, 'utf8').matchAll(IMPORT)) {
      if (name.endsWith('.ts')) found.add(resolve(dirname(path), name));
    }
  }
  return [...found];
}
