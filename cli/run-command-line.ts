import { CommanderError, type Command } from 'commander';
import { UsageFailure } from '../platform/lifecycle/command-failure.ts';
import { createProgram } from './program.ts';
import { runAt, terminal, type Terminal } from './terminal.ts';

const FAILED = 1;
const WRONG_USAGE = 2;

/** Answers the exit code: 0 done, 1 refused or failed, 2 the command line is wrong. */
export function runCommandLine(
  args: readonly string[],
  at: Terminal = process,
  program = createProgram(),
): Promise<number> {
  return runAt(at, () => runHere(program, args));
}

async function runHere(program: Command, args: readonly string[]): Promise<number> {
  try {
    await program.parseAsync([...args], { from: 'user' });
    return Number(terminal().exitCode ?? 0);
  } catch (error) {
    // Has told by itself.
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : WRONG_USAGE;
    const { explainFailure } = await import('./explain-failure.ts');
    const { printableLines } = await import('../core/text/printable.ts');
    terminal().stderr.write(`telltale: ${printableLines(explainFailure(error))}\n`);
    return error instanceof UsageFailure ? WRONG_USAGE : FAILED;
  }
}
