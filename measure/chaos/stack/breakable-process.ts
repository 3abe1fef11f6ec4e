import { setTimeout as delay } from 'node:timers/promises';
import type { ExitStatus } from '../../../runtime/process/exit-status.ts';
import { describeExit } from '../../../runtime/process/exit-status.ts';
import type { RunningProcess } from '../../../runtime/process/running-process.ts';
import { findDescendants } from '../../process-tree.ts';
import type { FaultTarget } from './chaos-redis.ts';

const STOP_DEADLINE_MS = 10_000;
/** Retries are needed because a killed server can leave child processes or lock files behind for a while. */
const START_ATTEMPTS = 10;
const BETWEEN_ATTEMPTS_MS = 500;

/** A process that faults act on; it restarts with the same folder, ports and data. */
export class FaultTargetProcess implements FaultTarget {
  readonly name: string;
  readonly #start: () => Promise<RunningProcess>;
  readonly #onEnd: (what: string) => void;
  #running: RunningProcess | undefined;

  /** @param onEnd called when the process exits unexpectedly */
  constructor(name: string, start: () => Promise<RunningProcess>, onEnd: (what: string) => void) {
    this.name = name;
    this.#start = start;
    this.#onEnd = onEnd;
  }

  get isRunning(): boolean {
    return this.#running !== undefined && !this.#running.hasExited;
  }

  /** Starts the process and waits until it is ready. Does nothing if it is running. */
  async start(): Promise<void> {
    if (this.isRunning) return;
    for (let attempt = 1; ; attempt += 1) {
      try {
        const running = await this.#start();
        this.#running = running;
        void running.exited.then((status) => this.#ended(running, status));
        return;
      } catch (error) {
        if (attempt === START_ATTEMPTS) throw error;
        await delay(BETWEEN_ATTEMPTS_MS);
      }
    }
  }

  async kill9(): Promise<void> {
    const running = this.#require();
    running.kill('SIGKILL');
    await running.exited;
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    this.resume();
    await this.#running?.stop(STOP_DEADLINE_MS, signal);
  }

  /** Sends SIGSTOP to the process and all its descendants. */
  freeze(): Promise<void> {
    this.#require();
    this.#signalAll('SIGSTOP');
    return Promise.resolve();
  }

  resume(): void {
    this.#signalAll('SIGCONT');
  }

  /** Throws if the process is not running. */
  #require(): RunningProcess {
    if (this.#running === undefined || this.#running.hasExited) throw new Error(`${this.name} does not run`);
    return this.#running;
  }

  #ended(running: RunningProcess, status: ExitStatus): void {
    if (!running.isStopping) this.#onEnd(`${this.name} exited unexpectedly (${describeExit(status)})`);
  }

  #signalAll(signal: NodeJS.Signals): void {
    if (this.#running === undefined || this.#running.hasExited) return;
    for (const pid of [this.#running.pid, ...findDescendants(this.#running.pid)]) {
      try {
        process.kill(pid, signal);
      } catch {
        // The child has already exited.
      }
    }
  }
}
