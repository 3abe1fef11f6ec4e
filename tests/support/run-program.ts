import { describeExit } from '../../runtime/process/exit-status.ts';
import { countStart } from './file-account.ts';
import { startProgram, type ServiceSettings } from './process.ts';

/** Runs a compiled program of the platform to its end, which must be a success. */
export async function runProgram(program: string, args: readonly string[], settings: ServiceSettings): Promise<void> {
  await using started = await startProgram(program, args, settings);
  const status = await countStart('programs', () => started.running.exited);
  if (status.code !== 0) throw started.running.failure(`failed with ${describeExit(status)}`);
}
