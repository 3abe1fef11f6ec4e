import type { ScreenPoint } from './clipped-ring-path.ts';

export const BADGE_RADIUS = 9;
/** Minimum distance in pixels from the epicentre marker and from other badges. */
const CLEARANCE = 2 * BADGE_RADIUS + 1;
/** Pixel offset of a badge that does not fit on its station; a leader line joins the two. */
const OFFSET = 22;
const DIRECTIONS = [0, 4, 2, 6, 1, 3, 5, 7].map((eighth) => (eighth / 4) * Math.PI);

/** Returns each station's badge position in pixels: on the station, next to it, or undefined if there is no room. */
export function placeBadges(
  stations: readonly ScreenPoint[],
  epicentre: ScreenPoint | undefined,
): readonly (ScreenPoint | undefined)[] {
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
