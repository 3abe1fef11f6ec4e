/** An earthquake can cut the power to its stations. Its alert then ends as usual, but with an estimate that is too low. */
import type { WarningHistory } from '../seismology/shaking.ts';
import { SETTLING_MS } from './history.ts';

/**
 * From when most of an alert's stations were silent; undefined if at least half of them are online.
 *
 * @param silences for each station, when it was last heard, or undefined if it is online
 */
export function findSilenceUs(silences: readonly (number | undefined)[]): number | undefined {
  const ascending = silences.filter((atUs) => atUs !== undefined).sort((a, b) => a - b);
  return ascending[Math.floor(silences.length / 2)];
}

/** Whether the stations fell silent while the estimate was still growing. */
export function wasCutShort(history: WarningHistory | undefined): boolean {
  if (history?.silent_us === undefined) return false;
  const highest = Math.max(...history.origins.map(({ magnitude = 0 }) => magnitude));
  const lastGrowth = history.origins.find(({ magnitude }) => magnitude === highest) ?? history.reached.at(-1);
  return history.silent_us < (lastGrowth?.at_us ?? Infinity) + SETTLING_MS * 1000;
}
