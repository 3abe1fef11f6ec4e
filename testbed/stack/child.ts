import { stretchable } from '../../platform/lifecycle/deadlines.ts';
import { setTimeout as delay } from 'node:timers/promises';
import { describeExit, type ExitStatus } from '../../runtime/process/exit-status.ts';
import type { OrphanProcessGuard } from '../../runtime/process/guard.ts';
import type { RunningProcess } from '../../runtime/process/running-process.ts';
import { findDescendants } from './process-tree.ts';

const STOP_DEADLINE_MS = 10_000;
const BETWEEN_ATTEMPTS_MS = 500;

const alive = new Set<RunningProcess>();
process.once('exit', () => alive.forEach((running) => running.kill('SIGKILL')));

/** Kills the process if it is still running when this one exits. */
export function killOnExit(running: RunningProcess): void {
  alive.add(running);
  void running.exited.then(() => alive.delete(running));
}

/** A process, or a group of processes, that faults can act on. */
export interface FaultTarget extends AsyncDisposable {
  readonly isRunning: boolean;
  /** Starts it and waits until it is ready. Does nothing if it is running. */
  start(): Promise<unknown>;
  stop(): Promise<void>;
  kill9(): Promise<void>;
  /** Suspends it, leaving its connections open. */
  freeze(): Promise<void>;
  resume(): void;
}

export interface Supervision {
  /** Ends the children even if this process is killed. */
  readonly guard?: OrphanProcessGuard | undefined;
  /** Called when a child exits without being asked to, or fails to exit cleanly on disposal. */
  readonly onFailure?: ((problem: string, lastLines: readonly string[]) => void) | undefined;
  /** Default 1. A killed server can hold lock files for a while, and a service may start during another fault. */
  readonly startAttempts?: number | undefined;
}

export interface ChildSpec {
  readonly name: string;
  readonly spawn: () => Promise<RunningProcess>;
  /** Waits for readiness, unless `spawn` already does. */
  readonly untilReady?: ((running: RunningProcess) => Promise<void>) | undefined;
  readonly stopSignal?: NodeJS.Signals;
  readonly stopDeadlineMs?: number;
}

/** A child process that restarts with the same ports, folder and data. */
export class Child implements FaultTarget {
  readonly #spec: ChildSpec;
  readonly #supervision: Supervision;
  #running: RunningProcess | undefined;
  #frozenPids: readonly number[] = [];

  constructor(spec: ChildSpec, supervision: Supervision) {
    this.#spec = spec;
    this.#supervision = supervision;
  }

  /** The most recently started process, which may have exited. */
  get running(): RunningProcess {
    if (this.#running === undefined) throw new Error(`${this.#spec.name} was never started`);
    return this.#running;
  }

  get pid(): number {
    return this.running.pid;
  }

  get isRunning(): boolean {
    return this.#running?.hasExited === false;
  }

  async start(): Promise<this> {
    for (let attempt = 1; !this.isRunning; attempt += 1) {
      try {
        const running = (this.#running = await this.#spec.spawn());
        killOnExit(running);
        await this.#spec.untilReady?.(running);
        void running.exited.then((status) => running.isStopping || this.#report('exited unexpectedly', status));
        break;
      } catch (error) {
        await this.stop();
        if (attempt >= (this.#supervision.startAttempts ?? 1)) throw error;
        await delay(BETWEEN_ATTEMPTS_MS);
      }
    }
    return this;
  }

  async stop(): Promise<void> {
    this.resume();
    await this.#running?.stop(this.#spec.stopDeadlineMs ?? stretchable(STOP_DEADLINE_MS), this.#spec.stopSignal);
  }

  async restart(): Promise<void> {
    await this.stop();
    await this.start();
  }

  async kill9(): Promise<void> {
    this.#assertRunning();
    this.running.kill('SIGKILL');
    await this.running.exited;
  }

  /** Takes effect synchronously, and includes the process's descendants. */
  freeze(): Promise<void> {
    this.#assertRunning();
    this.running.signal('SIGSTOP');
    this.#frozenPids = findDescendants(this.pid);
    signalAll(this.#frozenPids, 'SIGSTOP');
    return Promise.resolve();
  }

  resume(): void {
    this.#running?.signal('SIGCONT');
    signalAll(this.#frozenPids, 'SIGCONT');
    this.#frozenPids = [];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const wasRunning = this.isRunning;
    await this.stop();
    if (!wasRunning) return;
    const status = await this.running.exited;
    if (status.code !== 0) this.#report('did not exit cleanly', status);
  }

  /** A fault that hits no process would pass without testing anything. */
  #assertRunning(): void {
    if (!this.isRunning) throw new Error(`${this.#spec.name} is not running`);
  }

  #report(what: string, status: ExitStatus): void {
    this.#supervision.onFailure?.(`${this.#spec.name} ${what} (${describeExit(status)})`, this.running.lastLines());
  }
}

/** SIGKILL for a process and its children. The parent is frozen first, so that it cannot shut any of them down cleanly. */
export async function killWithChildren(parent: RunningProcess): Promise<void> {
  parent.signal('SIGSTOP');
  signalAll(findDescendants(parent.pid), 'SIGKILL');
  parent.kill('SIGKILL');
  await parent.exited;
}

/** Signals the processes that still exist. */
export function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch {
      // Already exited.
    }
  }
}
