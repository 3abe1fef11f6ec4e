import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compiledProgram } from '../../runtime/settings/compiled.ts';
import { scheduleTestFiles, type TestGroup } from './schedule-test-files.ts';

/** Number of concurrent test processes. */
export interface TestConcurrency {
  /** Processes that run regardless of machine load. */
  readonly steady: number;
  /** Processes that take a file only while a core is idle. */
  readonly spare: number;
}

const urlOf = (program: string): string => JSON.stringify(pathToFileURL(compiledProgram(program)).href);

/**
 * Writes one runner per test process and returns their paths. Starting a process and loading the product costs 3 s of
 * CPU time, more than most files, so each runner takes files until none remain. Runners are numbered because Node runs
 * them in name order.
 */
export async function writeTestRunners(
  folder: string,
  files: readonly string[],
  { steady, spare }: TestConcurrency,
): Promise<string[]> {
  const { alone, groups } = scheduleTestFiles(files);
  const sharing = Array.from({ length: Math.min(steady + spare, groups.length) }, (_, index) => ({
    groups,
    isSpare: index >= steady,
  }));
  const programs = [...alone.map((group) => ({ groups: [group], isSpare: false })), ...sharing];
  return await Promise.all(
    programs.map((program, index) =>
      writeProgram(join(folder, String(index + 1).padStart(2, '0')), program.groups, program.isSpare),
    ),
  );
}

async function writeProgram(stem: string, groups: readonly TestGroup[], isSpare: boolean): Promise<string> {
  const [tests, starter] = [`${stem}.mjs`, `${stem}.test.mjs`];
  await writeFile(
    tests,
    `import ${urlOf('tests/support/followed-promises.js')};
const { runGroups } = await import(${urlOf('tests/support/run-files.js')});
runGroups(${JSON.stringify(groups)}, ${JSON.stringify({ isSpare })});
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
