import { spawn } from 'node:child_process';
import { once } from 'node:events';

/** Runs the commands as if pasted into a terminal. Disposing of the result ends them. */
export function paste(commands: string, home: string): AsyncDisposable & { readonly output: () => string } {
  const shell = spawn('bash', {
    cwd: home,
    env: { PATH: process.env['PATH'], HOME: home },
    detached: true,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const closed = once(shell, 'close');
  shell.stdin.end(commands);
  let output = '';
  shell.stdout.on('data', (chunk) => (output += String(chunk)));
  return {
    output: () => output,
    async [Symbol.asyncDispose]() {
      if (shell.pid !== undefined && shell.exitCode === null) process.kill(-shell.pid);
      await closed;
    },
  };
}
