/** `off` is slow because the API blocks an address that collects 404s. */
export const POLL_MS = { fast: 2000, live: 15_000, off: 120_000 };

/** Above this, stations send so often that pages keep their own rhythm. */
const SPREAD_BELOW_MS = 12_000;

/**
 * The pause of a page with a live stream, which asks again by the time that its sensors could be lost.
 * @param recheckMs from the last answer, if the server gave it
 * @param chance from 0 to 1; spreads the pages that were all given the same moment
 */
export function decideLivePauseMs(recheckMs: number | undefined, chance: number): number {
  if (recheckMs === undefined) return POLL_MS.live;
  if (recheckMs >= SPREAD_BELOW_MS) return Math.min(recheckMs, POLL_MS.live);
  return Math.max(POLL_MS.fast, recheckMs * (1 - chance / 2));
}
