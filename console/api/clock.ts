import { computed, signal } from '@preact/signals';

/** Tracks the server's clock, so that S-wave countdowns are correct even if the browser's clock is wrong. */

let offsetMs = 0;
/** Shortest round trip so far; the fastest request gives the most accurate clock offset. */
let bestTripMs = Infinity;

export function serverNowMs(): number {
  return Date.now() + offsetMs;
}

/**
 * Updates the clock offset from a server timestamp.
 * @param tripMs round-trip time of the request that returned it
 */
export function syncClock(serverMs: number, tripMs: number): void {
  if (tripMs > bestTripMs * 2 && Math.abs(serverMs - serverNowMs()) < 2000) return;
  bestTripMs = Math.min(bestTripMs, tripMs);
  offsetMs = serverMs + tripMs / 2 - Date.now();
}

/** Server time in Unix milliseconds, updated at the start of every second. */
export const now = signal(serverNowMs());

/** Server time in whole minutes, for views that need not re-render every second. */
export const nowInMinutes = computed(() => Math.floor(now.value / 60_000));

function tick(): void {
  now.value = serverNowMs();
  setTimeout(tick, 1000 - (serverNowMs() % 1000) + 5);
}
tick();
