import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compiledProgramPath } from '../../runtime/settings/compiled.ts';

/**
 * Files that need their own process. The portable server's tests modify process-wide state, and the socket opener's
 * test depends on which freed native memory is reused.
 */
const ISOLATED = /^tests\/integration\/(portable-server\/|platform\/socket-opener\.)/;

export interface TestConcurrency {
  /** Processes that run regardless of machine load. */
  readonly steady: number;
  /** Processes that take a file only while a core is idle. */
  readonly spare: number;
}

const urlOf = (program: string): string => JSON.stringify(pathToFileURL(compiledProgramPath(program)).href);

/**
 * Writes one runner per test process and returns their paths. Starting a process and loading the product costs 3 s of
 * CPU time, more than most files, so each runner takes files until none remain. Runners are numbered because Node runs
 * them in name order.
 *
 * @param files in start order
 */
export async function writeTestRunners(
  folder: string,
  files: readonly string[],
  { steady, spare }: TestConcurrency,
): Promise<string[]> {
  const shared = files.filter((file) => !ISOLATED.test(file));
  const runners = [
    ...files.filter((file) => ISOLATED.test(file)).map((file) => ({ files: [file], isSpare: false })),
    ...shared.slice(0, steady + spare).map((_, index) => ({ files: shared, isSpare: index >= steady })),
  ];
  return await Promise.all(
    runners.map((runner, index) => writeRunner(join(folder, String(index + 1).padStart(2, '0')), runner)),
  );
}

async function writeRunner(stem: string, runner: { files: readonly string[]; isSpare: boolean }): Promise<string> {
  const [tests, starter] = [`${stem}.mjs`, `${stem}.test.mjs`];
  await writeFile(
    tests,
    `import ${urlOf('tests/support/followed-promises.js')};
const { runFiles } = await import(${urlOf('tests/support/run-files.js')});
runFiles(${JSON.stringify(runner)});
`,
  );
  await writeFile(
    starter,
    `import { runInOwnSession } from ${urlOf('scripts/test/own-session.js')};
runInOwnSession(${JSON.stringify([tests])});
`,
  );
  return starter;
}
