import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Terminates the watched processes if this process dies without stopping them, even on SIGKILL. */
export class OrphanProcessGuard {
  readonly #guardian: ChildProcess;

  constructor(guardian: ChildProcess) {
    this.#guardian = guardian;
    // A dead guardian is not fatal: the command still stops its children on a normal exit.
    guardian.stdin?.on('error', () => undefined);
  }

  watch(pid: number): void {
    this.#guardian.stdin?.write(`+${pid}\n`);
  }

  forget(pid: number): void {
    this.#guardian.stdin?.write(`-${pid}\n`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#guardian.exitCode !== null || this.#guardian.signalCode !== null) return;
    const exited = once(this.#guardian, 'exit');
    this.#guardian.stdin?.end();
    await exited;
  }
}

export function startOrphanProcessGuard(): OrphanProcessGuard {
  const extension = extname(import.meta.filename);
  const program = fileURLToPath(new URL(`guardian${extension}`, import.meta.url));
  // Do not inherit `execArgv`: an `--eval` script would run again and open another guard.
  const loader = extension === '.ts' ? ['--import', import.meta.resolve('tsx')] : [];
  return new OrphanProcessGuard(
    spawn(process.execPath, [...loader, program], { stdio: ['pipe', 'ignore', 'inherit'], detached: true }),
  );
}
