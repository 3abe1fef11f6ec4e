import { beganMs, selectNews, type LocalEarthquake } from '../../../core/place-warning/briefing.ts';
import { isOngoing } from '../../../core/place-warning/decide.ts';
import type { Network } from './network.ts';

/** While an earthquake is being updated, a failing health check counts as `unverified`, which must not hide it. */
const OUTAGES: readonly Network[] = ['offline', 'undetected', 'unverified', 'partial'];

export const isShownBesideEarthquake = (network: Network): boolean => OUTAGES.includes(network);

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
