import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';

const UNIT_TESTS = join('tests', 'unit');
const TESTED_ELSEWHERE: Readonly<Record<string, readonly string[]>> = {
  [join('contracts', 'operations')]: [join(UNIT_TESTS, 'contracts', 'operations.test.ts')],
  // What rules find is tested where the worker evaluates them.
  [join('core', 'detection')]: [join(UNIT_TESTS, 'services', 'worker', 'rule-kinds.test.ts')],
};
const IMPORT = /(?:from|import) '(\.[^']+)'/g;

/**
 * Unit tests that import one of the sources, be it through others, and stand where one of them stands or below. Hundreds of
 * others import the smallest sources too: they take long, and say little of them.
 */
export function findTestFiles(sources: readonly string[]): readonly string[] {
  const wanted = new Set(sources.map((path) => resolve(path)));
  const folders = [...new Set(sources.map((path) => relative(process.cwd(), dirname(path))))];
  const files = folders.flatMap((folder) => [
    ...filesBelow(join(UNIT_TESTS, folder)),
    ...(TESTED_ELSEWHERE[folder] ?? []),
  ]);
  return [...new Set(files)]
    .filter((path) => path.endsWith('.test.ts') && importsOf(resolve(path)).some((each) => wanted.has(each)))
    .sort();
}

/**
 * To load all that come by a change takes seconds, and most have nothing to do with it: the test of its source tries it, then those
 * of its folder, and all of them where its folder has none.
 *
 * @param source in the project, while tests run in a copy of it
 */
export function ownTestFiles(source: string, files: readonly string[]): readonly string[] {
  const rankOf = (file: string): number => {
    const tested = file.slice(UNIT_TESTS.length).replace(/\.test\.ts$/, '.ts');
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
  // A set goes on to what is added while it is walked.
  for (const path of found) {
    for (const [, name = ''] of readFileSync(path, 'utf8').matchAll(IMPORT)) {
      if (name.endsWith('.ts')) found.add(resolve(dirname(path), name));
    }
  }
  return [...found];
}
