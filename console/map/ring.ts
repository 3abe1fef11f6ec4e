import { EARTH_RADIUS_M, type Position } from '../../core/geo/position.ts';

const RADIANS = Math.PI / 180;
export const POINTS = 120;

/**
 * The destination reached along a great circle from a start, bearing and distance. Longitudes are not wrapped at 180°,
 * so that rings stay continuous.
 */
export function destinationPoint(
  { lat, lon }: Position,
  bearing: number,
  distanceM: number,
): readonly [lon: number, lat: number] {
  const angle = distanceM / EARTH_RADIUS_M;
  const from = lat * RADIANS;
  const sin = Math.sin(from) * Math.cos(angle) + Math.cos(from) * Math.sin(angle) * Math.cos(bearing);
  const to = Math.asin(Math.max(-1, Math.min(1, sin)));
  const along = Math.atan2(
    Math.sin(bearing) * Math.sin(angle) * Math.cos(from),
    Math.cos(angle) - Math.sin(from) * Math.sin(to),
  );
  return [lon + along / RADIANS, to / RADIANS];
}

export function geodesicCircle(centre: Position, radiusM: number): readonly (readonly [lon: number, lat: number])[] {
  return Array.from({ length: POINTS }, (_, index) =>
    destinationPoint(centre, (index / POINTS) * 2 * Math.PI, radiusM),
  );
}
