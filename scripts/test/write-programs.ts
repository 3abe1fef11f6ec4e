import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compiledProgramPath } from '../../runtime/settings/compiled.ts';
import type { TestProcess } from './plan-processes.ts';

const urlOf = (program: string): string => JSON.stringify(pathToFileURL(compiledProgramPath(program)).href);

/**
 * Writes one runner per test process and returns their paths. Starting a process and loading the product costs 3 s of
 * CPU time, more than most files, so each runner takes files until none remain. Runners are numbered because Node runs
 * them in name order.
 */
export async function writeTestRunners(folder: string, processes: readonly TestProcess[]): Promise<string[]> {
  return await Promise.all(
    processes.map((runner, index) => writeRunner(join(folder, String(index + 1).padStart(3, '0')), runner)),
  );
}

async function writeRunner(stem: string, runner: TestProcess): Promise<string> {
  const [tests, starter] = [`${stem}.mjs`, `${stem}.test.mjs`];
  await writeFile(
    tests,
    `import { runFiles } from ${urlOf('tests/support/run-files.js')};
runFiles(${JSON.stringify(runner)});
`,
  );
  await writeFile(
    starter,
    `import { runInOwnSession } from ${urlOf('scripts/test/own-session.js')};
await runInOwnSession(${JSON.stringify([tests])});
`,
  );
  return starter;
}
