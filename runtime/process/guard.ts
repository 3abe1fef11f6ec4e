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
  readonly #guardian: ChildProcess;
  readonly #watched = new Set<number>();

  constructor(guardian: ChildProcess) {
    this.#guardian = guardian;
    // A dead guardian is not fatal: the command still stops its children on a normal exit.
    guardian.stdin?.on('error', () => undefined);
  }

  watch(pid: number): void {
    this.#watched.add(pid);
    this.#sendWatched();
  }

  forget(pid: number): void {
    this.#watched.delete(pid);
    this.#sendWatched();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#guardian.exitCode !== null || this.#guardian.signalCode !== null) return;
    const exited = once(this.#guardian, 'exit');
    this.#guardian.stdin?.end();
    await exited;
  }

  #sendWatched(): void {
    this.#guardian.stdin?.write(`${[...this.#watched].join(' ')}\n`);
  }
}

export function startOrphanProcessGuard(): OrphanProcessGuard {
  const args = ['-c', GUARDIAN_SCRIPT, 'telltale-guardian'];
  return new OrphanProcessGuard(spawn('/bin/sh', args, { stdio: ['pipe', 'ignore', 'inherit'], detached: true }));
}
