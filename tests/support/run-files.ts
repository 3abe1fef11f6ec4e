import { AsyncResource } from 'node:async_hooks';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, before, describe, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import * as fc from 'fast-check';
import { compiledProgramPath } from '../../runtime/settings/compiled.ts';
import { groupOf } from '../../scripts/test/groups.ts';
import { measureIdleCores } from '../../scripts/test/idle-cores.ts';
import type { TestProcess } from '../../scripts/test/plan-processes.ts';
import { setDeadlinesFor } from './deadlines.ts';
import { openFileAccount } from './file-account.ts';
import { createFileDeadline, failWholeRun, type FileDeadline } from './file-deadline.ts';
import { requireVariable } from './require-variable.ts';
import { reseed, SEED } from './seeded.ts';

const IDLE_SAMPLE_MS = 400;
/** With less idle capacity, another file would only slow down the others. */
const MIN_IDLE_CORES = 0.2;

const claimPath = (file: string): string =>
  join(requireVariable('TELLTALE_TEST_FOLDER'), `taken-${file.replaceAll('/', '-')}`);

/** Creating a folder is atomic, so exactly one process claims each file. */
function claim(file: string): boolean {
  try {
    mkdirSync(claimPath(file));
    return true;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EEXIST') return false;
    throw error;
  }
}

/** Runs test files one after another, until each has been claimed by this process or another one. */
export function runFiles({ files, isSpare }: TestProcess): void {
  const deadline = createFileDeadline();
  fc.configureGlobal({ seed: SEED });
  // An orderly exit also kills the processes that tests have started.
  process.once('SIGTERM', () => process.exit(143));
  // Node reports neither the stack nor the file of an error that is thrown after its test has ended.
  for (const event of ['uncaughtException', 'unhandledRejection'])
    process.on(event, (error) => failWholeRun('An error was not caught, so this run fails:', error));
  const waiting = [...files];
  const runNext = (): void => {
    for (let file = waiting.shift(); file !== undefined; file = waiting.shift()) {
      if (claim(file)) return runFile(file, deadline, goOn);
    }
  };
  const untilIdle = async (): Promise<void> => {
    const isAnyLeft = (): boolean => waiting.some((file) => !existsSync(claimPath(file)));
    while (isAnyLeft() && (await measureIdleCores(IDLE_SAMPLE_MS)) < MIN_IDLE_CORES) deadline.end();
  };
  // Bound to the root async context, so that node:test does not nest the next file's suite in the previous one.
  const goOn = AsyncResource.bind(async (): Promise<void> => {
    if (isSpare) await untilIdle();
    runNext();
  });
  void goOn();
}

/** Runs the file as a suite, so that its top-level hooks apply only to its own tests. */
function runFile(file: string, deadline: FileDeadline, onEnd: () => Promise<void>): void {
  reseed(file);
  setDeadlinesFor(groupOf(file));
  describe(file, async () => {
    const failed = new Set<string>();
    let closeAccount: ReturnType<typeof openFileAccount>;
    afterEach((context) => {
      const error: unknown = Reflect.get(context, 'error');
      if (error instanceof Error) failed.add(`${context.name}\n  ${error.message.split('\n')[0]?.slice(0, 300)}`);
    });
    before(() => {
      deadline.begin(file);
      closeAccount = openFileAccount(file);
    });
    try {
      await import(pathToFileURL(compiledProgramPath(file.replace(/\.ts$/, '.js'))).href);
    } catch (error) {
      // As a test, so that the totals count it.
      void test(`${file} loads`, () => {
        throw error;
      });
    } finally {
      after(async () => {
        closeAccount([...failed]);
        deadline.end();
        // Node ends its report once no suite is left, so the next one must be declared first.
        await onEnd();
      });
    }
  });
}
