import { distanceM, METRES_PER_DEGREE, wrapLongitude, type Position } from './position.ts';

/** Bounding box in degrees, with west <= east. */
export interface BoundingBox {
  readonly west: number;
  readonly south: number;
  readonly east: number;
  readonly north: number;
}

/** Margin for floating-point error in distances. */
const ROUNDING = 1 + 1e-9;
const RADIANS = Math.PI / 180;

/** Returns one box, or two if it crosses the antimeridian (west > east). */
export function splitAtAntimeridian(west: number, south: number, east: number, north: number): readonly BoundingBox[] {
  if (west <= east) return [{ west, south, east, north }];
  return [
    { west, south, east: 180, north },
    { west: -180, south, east, north },
  ];
}

export function boundingBoxesOfCircle(centre: Position, radiusM: number): readonly BoundingBox[] {
  const degrees = (radiusM / METRES_PER_DEGREE) * ROUNDING;
  const [south, north] = [centre.lat - degrees, centre.lat + degrees];
  // A circle around a pole touches every meridian.
  if (south <= -90 || north >= 90)
    return [{ west: -180, east: 180, south: Math.max(-90, south), north: Math.min(90, north) }];
  const sine = Math.sin(degrees * RADIANS) / Math.cos(centre.lat * RADIANS);
  const lonDegrees = (Math.asin(Math.min(1, sine)) / RADIANS) * ROUNDING;
  const [west, east] = [wrapLongitude(centre.lon - lonDegrees), wrapLongitude(centre.lon + lonDegrees)];
  return splitAtAntimeridian(west, south, east, north);
}

export function boxContains({ west, south, east, north }: BoundingBox, { lat, lon }: Position): boolean {
  return lat >= south && lat <= north && lon >= west && lon <= east;
}

/** Great-circle distance to the nearest point of the box; 0 inside it. */
export function distanceToBoxM({ west, south, east, north }: BoundingBox, from: Position): number {
  const clampLat = (lat: number): number => Math.min(north, Math.max(south, lat));
  if (from.lon >= west && from.lon <= east) return distanceM(from, { lat: clampLat(from.lat), lon: from.lon });
  const lon = Math.abs(wrapLongitude(west - from.lon)) <= Math.abs(wrapLongitude(east - from.lon)) ? west : east;
  const cosine = Math.cos((lon - from.lon) * RADIANS);
  // More than a quarter turn away, the nearest point of a meridian segment is one of its ends.
  if (cosine <= 0) return Math.min(distanceM(from, { lat: south, lon }), distanceM(from, { lat: north, lon }));
  const nearestLat = Math.atan2(Math.sin(from.lat * RADIANS), Math.cos(from.lat * RADIANS) * cosine) / RADIANS;
  return distanceM(from, { lat: clampLat(nearestLat), lon });
}

/** Reduces the number of boxes by merging overlapping ones. The result may cover a larger area. */
export function mergeOverlappingBoxes(boxes: readonly BoundingBox[]): readonly BoundingBox[] {
  const merged: BoundingBox[] = [];
  for (const box of boxes) {
    const index = merged.findIndex(
      ({ west, south, east, north }) =>
        west <= box.east && east >= box.west && south <= box.north && north >= box.south,
    );
    const { west, south, east, north } = merged[index] ?? box;
    merged[index === -1 ? merged.length : index] = {
      west: Math.min(west, box.west),
      south: Math.min(south, box.south),
      east: Math.max(east, box.east),
      north: Math.max(north, box.north),
    };
  }
  return merged;
}
