import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';

export interface PaceOptions {
  readonly everyMs: number;
  /** Default: no end. */
  readonly count?: number;
  /** Delay of the first step. */
  readonly afterMs?: number;
  readonly stop?: AbortSignal;
}

/** Yields 0, 1, 2… on a fixed schedule. Steps that are overdue follow at once, so that the rate is kept. */
export async function* pace({ everyMs, count = Infinity, afterMs = 0, stop }: PaceOptions): AsyncGenerator<number> {
  const startMs = performance.now() + afterMs;
  for (let step = 0; step < count; step += 1) {
    const waitMs = startMs + step * everyMs - performance.now();
    // While catching up, let the event loop handle I/O now and then.
    if (waitMs > 0 || step % 64 === 63) await delay(Math.max(0, waitMs), undefined, { signal: stop });
    stop?.throwIfAborted();
    yield step;
  }
}

export interface PollOptions {
  readonly withinMs: number;
  readonly everyMs: number;
  readonly stop?: AbortSignal | undefined;
}

/** Reads until `isDone` or the deadline, and returns the last value. */
export async function poll<T>(
  read: () => T | Promise<T>,
  isDone: (value: T) => boolean,
  { withinMs, everyMs, stop }: PollOptions,
): Promise<T> {
  const deadlineMs = performance.now() + withinMs;
  for (;;) {
    const value = await read();
    if (isDone(value) || performance.now() > deadlineMs) return value;
    await delay(everyMs, undefined, { signal: stop });
  }
}

/** Returns false if the condition does not hold by the deadline. */
export function waitUntil(holds: () => boolean | Promise<boolean>, options: PollOptions): Promise<boolean> {
  return poll(holds, Boolean, options);
}

/** Call between long computations, so that a signal can be handled. */
export async function yieldOrStop(stop: AbortSignal): Promise<void> {
  await nextTurn();
  stop.throwIfAborted();
}
