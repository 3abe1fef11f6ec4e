import { DAY_MS } from './units.ts';

const MAX_GAP_MS = 2 * DAY_MS;

/** Whether the time is days after the last one that was trusted. A wrong clock and a long stop look alike. */
export const hasClockJumped = (trustedMs: number | undefined, nowMs: number): boolean =>
  trustedMs !== undefined && nowMs - trustedMs >= MAX_GAP_MS;
