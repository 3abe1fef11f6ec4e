import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';

/**
 * Reads lines that each list all watched process groups. When its input closes, it terminates those of the last line,
 * and kills what is left after 5 s. It is a shell script, because a Node process would take 10 MB just to wait.
 */
const GUARDIAN_SCRIPT = `
  groups=
  while read -r line; do groups=$line; done

  signal_groups() {
    result=1
    for group in $groups; do kill -s "$1" -- "-$group" 2>/dev/null && result=0; done
    return $result
  }

  signal_groups TERM
  for _ in 1 2 3 4 5; do
    signal_groups 0 || exit 0
    command -p sleep 1
  done
  signal_groups KILL
`;

/** Terminates the watched processes if this process dies without stopping them, even on SIGKILL. */
export class OrphanProcessGuard {
  readonly #watched = new Set<number>();
  #guardian: ChildProcess;
  #isClosed = false;

  constructor() {
    this.#guardian = this.#startGuardian();
  }

  watch(pid: number): void {
    // A restart that was under way during the shutdown has spawned this process too late.
    if (this.#isClosed) process.kill(pid, 'SIGKILL');
    this.#watched.add(pid);
    this.#sendWatched();
  }

  forget(pid: number): void {
    this.#watched.delete(pid);
    this.#sendWatched();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true;
    if (this.#guardian.exitCode !== null || this.#guardian.signalCode !== null) return;
    const exited = once(this.#guardian, 'exit');
    this.#guardian.stdin?.end();
    await exited;
  }

  #startGuardian(): ChildProcess {
    const args = ['-c', GUARDIAN_SCRIPT, 'telltale-guardian'];
    const guardian = spawn('/bin/sh', args, { stdio: ['pipe', 'ignore', 'inherit'], detached: true });
    // A write to a guardian that has just been killed fails. Its successor gets the whole list.
    guardian.stdin.on('error', () => undefined);
    guardian.once('exit', (_code, signal) => {
      if (this.#isClosed || signal === null) return;
      this.#guardian = this.#startGuardian();
      this.#sendWatched();
    });
    return guardian;
  }

  #sendWatched(): void {
    this.#guardian.stdin?.write(`${[...this.#watched].join(' ')}\n`);
  }
}

export function startOrphanProcessGuard(): OrphanProcessGuard {
  return new OrphanProcessGuard();
}
