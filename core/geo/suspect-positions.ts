import { distanceM, type Position } from './position.ts';

/** A position is far from a group beyond this distance, and beyond this multiple of the group's median radius. */
const FAR = { metres: 300_000, radii: 10 };
/** With fewer positions, it is unclear which one is the outlier. */
const MIN_GROUP = 3;

interface Group {
  readonly centre: Position;
  readonly reachM: number;
}

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;
const isNullIsland = ({ lat, lon }: Position): boolean => lat === 0 && lon === 0;

function groupOf(all: readonly Position[], minSize: number): Group | undefined {
  const positions = all.filter((position) => !isNullIsland(position));
  if (positions.length < minSize) return undefined;
  const centre = { lat: median(positions.map(({ lat }) => lat)), lon: median(positions.map(({ lon }) => lon)) };
  const radiusM = median(positions.map((position) => distanceM(centre, position)));
  return { centre, reachM: Math.max(FAR.metres, FAR.radii * radiusM) };
}

/**
 * Returns a function that says why a position is probably wrong, or undefined.
 * @param given all positions of the file
 * @param registered positions of existing devices, which reveal a file that is wrong throughout
 */
export function createPositionCheck(
  given: readonly Position[],
  registered: readonly Position[],
): (position: Position) => string | undefined {
  const [fleet, file] = [groupOf(registered, 1), groupOf(given, MIN_GROUP)];
  const isNear = (group: Group | undefined, position: Position): boolean =>
    group !== undefined && Math.abs(position.lat) <= 90 && distanceM(group.centre, position) <= group.reachM;
  return (position) => {
    const { lat, lon } = position;
    if (isNullIsland(position)) return 'is at 0, 0 in the Atlantic: leave lat and lon empty if the position is unknown';
    if (isNear(fleet, position)) return undefined;
    const group = file === undefined || isNear(file, position) ? fleet : file;
    if (group === undefined) return undefined;
    const far = `is ${Math.round(distanceM(group.centre, position) / 1000)} km from the other devices`;
    if (isNear(group, { lat: lon, lon: lat })) return `${far}: are lat and lon swapped?`;
    if (isNear(group, { lat, lon: -lon })) return `${far}: is the sign of lon wrong?`;
    if (isNear(group, { lat: -lat, lon })) return `${far}: is the sign of lat wrong?`;
    // A whole file far from the fleet is a new site.
    return isNear(file, position) ? undefined : `${far}: check its position`;
  };
}
