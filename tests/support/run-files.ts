import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe } from 'node:test';
import fc from 'fast-check';
import { compiledProgramPath } from '../../runtime/settings/compiled.ts';
import { measureIdleCores } from '../../scripts/test/idle-cores.ts';
import { pathToFileURL } from 'node:url';
import { closeShared } from './end-with-tests.ts';
import { openFileAccount } from './file-account.ts';
import { createFileDeadline, type FileDeadline } from './file-deadline.ts';
import { followPromises, stopFollowingPromises } from './followed-promises.ts';
import { requireVariable } from './require-variable.ts';

/** The same inputs in each run: a failure is about what has changed. TELLTALE_TEST_SEED looks for others. */
const SEED = Number(process.env['TELLTALE_TEST_SEED'] ?? 1);

const LOOK_FOR_MS = 400;
/** With less, one more file only takes from the others. */
const LEAST_IDLE_CORES = 0.2;

function markOf(files: readonly string[]): string {
  return join(requireVariable('TELLTALE_TEST_FOLDER'), `taken-${(files[0] ?? '').replaceAll('/', '-')}`);
}

/** Each file runs once, in whichever process comes first: a folder can be made only once. */
function isTakenByUs(files: readonly string[]): boolean {
  try {
    mkdirSync(markOf(files));
    return true;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EEXIST') return false;
    throw error;
  }
}

/** Runs groups of test files in this process until each has run here or in a process beside it. */
export function runGroups(groups: readonly (readonly string[])[], { isSpare }: { readonly isSpare: boolean }): void {
  const deadline = createFileDeadline();
  fc.configureGlobal({ seed: SEED });
  // A run that is interrupted ends what its tests have started, as any other exit does.
  process.once('SIGTERM', () => process.exit(143));
  const waiting = [...groups];
  const runNext = (): void => {
    for (let files = waiting.shift(); files !== undefined; files = waiting.shift()) {
      if (isTakenByUs(files)) return runFiles(files, deadline, goOn);
    }
  };
  const untilThereIsTime = async (): Promise<void> => {
    const isAnyLeft = (): boolean => waiting.length > 0 && !existsSync(markOf(waiting.at(-1) ?? []));
    while (isAnyLeft() && (await measureIdleCores(LOOK_FOR_MS)) < LEAST_IDLE_CORES) deadline.end();
  };
  const goOn = isSpare ? () => void untilThereIsTime().then(runNext) : runNext;
  goOn();
}

/** One after the other, each as a suite with its name: what a file does before and after its tests happens before and after its own. */
function runFiles(files: readonly string[], deadline: FileDeadline, onEnd: () => void): void {
  let undeclared = files.length;
  let unfinished = files.length;
  followPromises();
  for (const file of files) {
    describe(file, async () => {
      let closeAccount: () => void;
      before(() => {
        deadline.begin(file);
        closeAccount = openFileAccount(file);
      });
      try {
        await import(pathToFileURL(compiledProgramPath(file.replace(/\.ts$/, '.js'))).href);
      } finally {
        after(async () => {
          closeAccount();
          deadline.end();
          unfinished -= 1;
          if (unfinished > 0) return;
          await closeShared();
          // Not from here, where whatever is declared belongs to this file.
          setImmediate(onEnd);
        });
        undeclared -= 1;
        if (undeclared === 0) stopFollowingPromises();
      }
    });
  }
}
