import { setTimeout as delay } from 'node:timers/promises';
import type { PartName } from '../../core/health/restarts.ts';
import { MINUTE_MS } from '../../core/time/units.ts';
import { describeExit, type ExitStatus } from '../process/exit-status.ts';
import type { RunningProcess } from '../process/running-process.ts';

/**
 * The pauses before successive restarts. The first ones are short, because alerts wait. Together they take half a minute,
 * so that a passing cause, such as a lack of memory, does not end the platform.
 */
const BACKOFF_MS = [250, 500, 1000, 2000, 4000, 8000, 16_000];
/** A process that has run for this long has recovered, so its next exit begins the back-off anew. */
const STABLE_AFTER_MS = MINUTE_MS;

export interface PartSpec {
  readonly name: PartName;
  readonly logPath: string;
  /** Starts a process of this part. Rejects if it cannot be spawned or, where it waits for that, does not become ready. */
  readonly start: () => Promise<RunningProcess>;
  /** For a `start` that does not wait. A restart counts once this resolves; it rejects if the process exits first. */
  readonly untilReady?: (running: RunningProcess) => Promise<void>;
  /** Alerts of other devices go on without this part, so it is restarted for ever instead of ending the platform. */
  readonly isOptional?: boolean;
  /** Whether the process has ended for a reason that a restart cannot remove, and that the caller deals with. */
  readonly isFinal?: (status: ExitStatus) => boolean;
}

export interface PartFailure {
  readonly spec: PartSpec;
  /** Such as `SIGKILL`; undefined if the process did not start. */
  readonly exit: string | undefined;
  /** Has the last output of the process. */
  readonly error: Error;
  /** This failure and those before it, since the part last ran stably. */
  readonly inARow: number;
  /** Whether this failure is the first for which the back-off has no pause left. */
  readonly endsBackoff: boolean;
}

export interface PartObserver {
  /** Returns whether the part may be restarted. If not, the observer ends the platform. */
  readonly onFailure: (failure: PartFailure, hasRestartsLeft: boolean) => Promise<boolean>;
  readonly onRestart: () => void;
}

/** Keeps one process of the platform running, until `release`. */
export class SupervisedPart {
  readonly #spec: PartSpec;
  readonly #observer: PartObserver;
  readonly #released = new AbortController();
  #running: RunningProcess;
  #startedMs = performance.now();
  #failuresInARow = 0;

  constructor(first: RunningProcess, spec: PartSpec, observer: PartObserver) {
    this.#running = first;
    this.#spec = spec;
    this.#observer = observer;
  }

  /** The latest process, which has exited while a restart is pending. */
  get running(): RunningProcess {
    return this.#running;
  }

  /** Ends the restarts, and hands the latest process to the caller, who stops it. */
  release(): RunningProcess {
    this.#released.abort();
    return this.#running;
  }

  /** Resolves once the part is released, or is not restarted any more. */
  async watch(): Promise<void> {
    for (;;) {
      const status = await this.#running.exited;
      if (this.#released.signal.aborted || this.#spec.isFinal?.(status) === true) return;
      if (performance.now() - this.#startedMs >= STABLE_AFTER_MS) this.#failuresInARow = 0;
      const exit = describeExit(status);
      if (!(await this.#restart(exit, this.#running.failure(`exited unexpectedly (${exit})`)))) return;
    }
  }

  /** Returns whether a new process runs. */
  async #restart(exit: string | undefined, error: Error): Promise<boolean> {
    const { signal } = this.#released;
    const spec = this.#spec;
    const pauseMs = BACKOFF_MS[this.#failuresInARow++] ?? (spec.isOptional === true ? BACKOFF_MS.at(-1) : undefined);
    const failure = {
      spec,
      exit,
      error,
      inARow: this.#failuresInARow,
      endsBackoff: this.#failuresInARow === BACKOFF_MS.length + 1,
    };
    if (signal.aborted || !(await this.#observer.onFailure(failure, pauseMs !== undefined))) return false;
    if (!(await delay(pauseMs, true, { signal }).catch(() => false))) return false;
    try {
      this.#running = await spec.start();
    } catch (cause) {
      return await this.#restart(undefined, cause instanceof Error ? cause : new Error(String(cause)));
    }
    this.#startedMs = performance.now();
    if (this.#released.signal.aborted) {
      this.#running.kill('SIGTERM');
      return false;
    }
    // An exit before it is ready is the next failure, which `watch` deals with.
    void (spec.untilReady?.(this.#running) ?? Promise.resolve()).then(this.#observer.onRestart, () => undefined);
    return true;
  }
}
