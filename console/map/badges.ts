import type { Spot } from './ring-stroke.ts';

export const BADGE_RADIUS = 9;
/** Clear of the epicentre's cross and of other badges. */
const CLEARANCE = 2 * BADGE_RADIUS + 1;
/** A badge that cannot sit on its station sits this far from it, joined by a line. */
const OFFSET = 22;
const DIRECTIONS = [0, 4, 2, 6, 1, 3, 5, 7].map((eighth) => (eighth / 4) * Math.PI);

/** For each station, where its badge goes, in pixels: on it, right beside it, or nowhere if there is no room. */
export function placeBadges(stations: readonly Spot[], epicentre: Spot | undefined): readonly (Spot | undefined)[] {
  const taken = epicentre === undefined ? [] : [epicentre];
  return stations.map(({ x, y }) => {
    const beside = DIRECTIONS.map((angle) => ({ x: x + OFFSET * Math.sin(angle), y: y - OFFSET * Math.cos(angle) }));
    const spot = [{ x, y }, ...beside].find((each) =>
      taken.every((other) => Math.hypot(other.x - each.x, other.y - each.y) >= CLEARANCE),
    );
    if (spot !== undefined) taken.push(spot);
    return spot;
  });
}
