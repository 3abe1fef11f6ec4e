import { execFileSync } from 'node:child_process';
import { chmod } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openScratchFolder } from './scratch-folder.ts';

export interface OtherTime extends AsyncDisposable {
  /** Gives a program the clock. A change of `OTHER_TIME_AHEAD_S` holds for the programs that start afterwards. */
  readonly environment: { readonly LD_PRELOAD: string; OTHER_TIME_AHEAD_S: string };
}

/** A library that sets the clock of the program that it is preloaded into. */
export async function buildOtherTime(aheadS: number): Promise<OtherTime> {
  const folder = await openScratchFolder(tmpdir(), 'telltale-other-time-');
  // PostgreSQL runs as another user.
  await chmod(folder.path, 0o755);
  const library = join(folder.path, 'other-time.so');
  execFileSync('gcc', ['-shared', '-fPIC', '-O2', '-o', library, 'testbed/stack/other-time.c']);
  return {
    environment: { LD_PRELOAD: library, OTHER_TIME_AHEAD_S: String(aheadS) },
    [Symbol.asyncDispose]: () => folder[Symbol.asyncDispose](),
  };
}
