import { setTimeout as delay } from 'node:timers/promises';

const FIRST_PAUSE_MS = 10;
const LONGEST_PAUSE_MS = 80;

/** Keeps running under a ManualClock. */
const realNowMs = (): number => process.uptime() * 1000;

/**
 * Retries the assertion, with backoff, until it holds. Only an attempt that began after the deadline fails the test, so a stall
 * during an earlier attempt cannot.
 */
export async function eventually<T>(assertion: () => T | Promise<T>, deadlineMs = 30_000): Promise<T> {
  const deadline = realNowMs() + deadlineMs;
  for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(LONGEST_PAUSE_MS, pauseMs * 1.2)) {
    const isLast = realNowMs() > deadline;
    try {
      return await assertion();
    } catch (error) {
      if (isLast) throw error;
    }
    await delay(pauseMs);
  }
}
