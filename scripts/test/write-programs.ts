import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compiledProgram } from '../../runtime/settings/compiled.ts';
import { shareProcesses, type Group } from './share-processes.ts';

/** How many processes run tests beside each other. */
export interface Processes {
  /** However busy the machine is. */
  readonly steady: number;
  /** They take a file only while a core has time. */
  readonly spare: number;
}

const urlOf = (program: string): string => JSON.stringify(pathToFileURL(compiledProgram(program)).href);

/**
 * A program for each process. To start one and load the product takes three seconds of a core, more than most files: so there are as
 * many as run beside each other, and each takes the next files as long as there are any. Node runs test programs in the order of their
 * names, so these have numbers. Answers their paths.
 */
export async function writePrograms(
  folder: string,
  files: readonly string[],
  { steady, spare }: Processes,
): Promise<string[]> {
  const { alone, groups } = shareProcesses(files);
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

async function writeProgram(stem: string, groups: readonly Group[], isSpare: boolean): Promise<string> {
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
