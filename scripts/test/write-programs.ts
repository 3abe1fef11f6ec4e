import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compiledProgramPath } from '../../runtime/settings/compiled.ts';

/** A span of the run, as fractions from its start (0) to its end (1). */
interface RunSpan {
  readonly from: number;
  readonly to: number;
}

interface Kind extends RunSpan {
  readonly of: RegExp;
  /** Number of files that run consecutively in one process. */
  readonly together: number;
}

/**
 * Start order by kind of test. Each kind is spread over the run, because concurrent full platforms starve each other,
 * while unit tests can use the CPU when others wait. Slow kinds start early, so that all cores stay busy to the end.
 */
const KINDS: readonly Kind[] = [
  // These files share a browser.
  {
    of: /^tests\/(e2e\/(console|manage)\.|integration\/(console\/|api\/other-pages|clients\/network-loss))/,
    together: 10,
    from: 0,
    to: 0,
  },
  { of: /^tests\/(e2e\/|integration\/(cluster|image))/, together: 1, from: 0, to: 0.8 },
  { of: /^tests\/integration\//, together: 1, from: 0, to: 0.95 },
  { of: /^/, together: 1, from: 0.1, to: 1 },
];

/** These files modify process-wide state, so each needs its own process. */
const ISOLATED = /^tests\/integration\/portable-server\//;

/** Test files that run consecutively in one process. */
type TestGroup = readonly string[];

/** Distributes files round-robin, because adjacent files tend to have similar durations. */
function distribute(files: readonly string[], together: number): readonly TestGroup[] {
  const groups = Math.ceil(files.length / together);
  return Array.from({ length: groups }, (_, index) => files.filter((_file, at) => at % groups === index));
}

/** Splits test files into those that need their own process and groups of the rest, in start order. */
function scheduleTestFiles(files: readonly string[]): {
  readonly alone: readonly TestGroup[];
  readonly groups: readonly TestGroup[];
} {
  const others = files.filter((file) => !ISOLATED.test(file));
  const kindOf = (file: string): Kind | undefined => KINDS.find(({ of }) => of.test(file));
  const groups = KINDS.map((kind) => ({ ...kind, files: others.filter((file) => kindOf(file) === kind) }))
    .flatMap(({ files: ours, together, from, to }) =>
      distribute(ours, together).map((group, index, all) => ({ group, at: from + (to - from) * (index / all.length) })),
    )
    .sort((a, b) => a.at - b.at)
    .map(({ group }) => group);
  return { alone: files.filter((file) => ISOLATED.test(file)).map((file) => [file]), groups };
}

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
