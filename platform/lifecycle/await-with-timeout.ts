import { performance } from 'node:perf_hooks';

/** The result of `work`, or undefined if it takes longer. The work is not cancelled. */
export async function awaitWithTimeout<T>(timeoutMs: number, work: Promise<T>): Promise<T | undefined> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<undefined>((resolve) => {
    // After an event-loop stall timers run before I/O: let a reply that has already arrived win.
    timer = setTimeout(() => setImmediate(resolve, undefined), timeoutMs);
  });
  try {
    return await Promise.race([work, timeout]);
  } finally {
    clearTimeout(timer);
  }
}

/** Like `awaitWithTimeout`, but counts only the time in which this thread waits, and not what a slow one spends computing. */
export async function awaitWithIdleTimeout<T>(timeoutMs: number, work: Promise<T>): Promise<T | undefined> {
  const start = performance.eventLoopUtilization();
  for (let idleMs = 0; idleMs < timeoutMs; idleMs = performance.eventLoopUtilization(start).idle) {
    const result = await awaitWithTimeout(timeoutMs - idleMs, work);
    if (result !== undefined) return result;
  }
  return undefined;
}
