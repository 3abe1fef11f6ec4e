import { setImmediate as yieldToEventLoop, setTimeout as delay } from 'node:timers/promises';

/** Sleeps for `durationMs`; resolves early if the signal aborts. */
export async function abortableSleep(durationMs: number, signal: AbortSignal): Promise<void> {
  if (durationMs <= 0 || signal.aborted) return;
  await delay(durationMs, undefined, { signal }).catch((error: unknown) => {
    if (!signal.aborted) throw error;
  });
}

/**
 * Sleeps until `timeMs` (Unix milliseconds). If already late, yields to the event loop so that catching up cannot
 * starve I/O.
 */
export async function abortableSleepUntil(timeMs: number, signal: AbortSignal): Promise<void> {
  const waitMs = timeMs - Date.now();
  if (waitMs > 0) await abortableSleep(Math.ceil(waitMs), signal);
  else await yieldToEventLoop();
}
