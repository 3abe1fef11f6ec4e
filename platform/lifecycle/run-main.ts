import { inspect } from 'node:util';
import './allow-slow-handshakes.ts';
import { CommandFailure } from './command-failure.ts';
import { explainTimeout, TIMEOUT_ADVICE } from './explain-timeout.ts';

/** Runs a command's main function. Any error is printed, and gives exit code 1. */
export async function runMain(main: () => Promise<number>): Promise<void> {
  try {
    process.exitCode = await main();
  } catch (error) {
    process.stderr.write(`${describeFailure(error)}\n`);
    process.exitCode = 1;
  }
}

/** Only an unexpected error gets its stack. */
export function describeFailure(error: unknown): string {
  if (error instanceof CommandFailure) return error.message;
  const timeout = explainTimeout(error);
  return timeout === undefined ? inspect(error) : `Stopped because ${timeout}: ${TIMEOUT_ADVICE}.`;
}
