import { beganMs, selectNews, type LocalEarthquake } from '../../../core/place-warning/briefing.ts';
import { isOngoing } from '../../../core/place-warning/decide.ts';
import type { Network } from './network.ts';

const OUTAGES: readonly Network[] = ['offline', 'undetected', 'partial'];

/**
 * Whether to show the network's status next to an earthquake. `unverified` is hidden during an urgent warning: the
 * earthquake's own load can cause that status, and it would make people doubt the warning.
 */
export const isShownBesideEarthquake = (network: Network, isUrgent: boolean): boolean =>
  OUTAGES.includes(network) || (network === 'unverified' && !isUrgent);

/**
 * The one earthquake that the embedded line names. It has no place to rank them by, so the newest real one leads.
 * An earlier one takes its place only while that is still a warning.
 */
export function chooseEmbedded(
  earthquakes: readonly LocalEarthquake[],
  unwarned: readonly { readonly time: string }[],
  nowMs: number,
): LocalEarthquake | undefined {
  const real = earthquakes
    .filter((each) => each.purpose === 'actual' && each.withdrawnMs === undefined)
    .sort((a, b) => beganMs(b) - beganMs(a));
  const ongoing = real.find(isOngoing);
  if (ongoing !== undefined) return ongoing;
  const { headline } = selectNews(earthquakes, unwarned, nowMs);
  return headline?.purpose === 'actual' ? real[0] : headline;
}
