import { spawn } from 'node:child_process';
import { waitForExit } from './exit-status.ts';

const INTERRUPTED = 130;

/** Runs a command on this terminal and returns its exit code. Sends SIGTERM when `stop` aborts. */
export async function runInForeground(
  command: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  stop: AbortSignal,
): Promise<number> {
  const child = spawn(command, args, { stdio: 'inherit', env });
  const end = () => {
    // The terminal already delivers Ctrl-C to the child.
    if (stop.reason !== 'SIGINT' || !process.stdin.isTTY) child.kill('SIGTERM');
  };
  stop.addEventListener('abort', end, { once: true });
  const { code } = await waitForExit(child);
  stop.removeEventListener('abort', end);
  return code ?? INTERRUPTED;
}
