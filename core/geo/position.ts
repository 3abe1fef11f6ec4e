/**
 * WGS 84 position in degrees, altitude in metres above the ellipsoid. Note that GeoJSON and PostGIS order it lon, lat.
 */
export interface Position {
  readonly lat: number;
  readonly lon: number;
  readonly altM?: number | undefined;
}

export const EARTH_RADIUS_M = 6_371_008.8;
/** Along a great circle. Rounded down, so that a distance in degrees is never too short. */
export const METRES_PER_DEGREE = 111_195;
export const KM_PER_DEGREE = METRES_PER_DEGREE / 1000;
const RADIANS = Math.PI / 180;

/** Great-circle distance in metres on the mean sphere (error below 0.6 % against the ellipsoid). */
export function distanceM(a: Position, b: Position): number {
  const dLat = (b.lat - a.lat) * RADIANS;
  const dLon = (b.lon - a.lon) * RADIANS;
  const h = Math.sin(dLat / 2) ** 2 + Math.cos(a.lat * RADIANS) * Math.cos(b.lat * RADIANS) * Math.sin(dLon / 2) ** 2;
  return 2 * EARTH_RADIUS_M * Math.asin(Math.min(1, Math.sqrt(h)));
}

/** Normalises a longitude to [-180, 180). */
export function wrapLongitude(lon: number): number {
  return ((((lon + 180) % 360) + 360) % 360) - 180;
}

/** The point at a great-circle distance from another. @param bearing degrees clockwise from north */
export function pointAtBearing(from: Position, bearing: number, rangeM: number): Position {
  const [lat, angle, arc] = [from.lat * RADIANS, bearing * RADIANS, rangeM / EARTH_RADIUS_M];
  const sine = Math.sin(lat) * Math.cos(arc) + Math.cos(lat) * Math.sin(arc) * Math.cos(angle);
  const east = Math.atan2(Math.sin(angle) * Math.sin(arc) * Math.cos(lat), Math.cos(arc) - Math.sin(lat) * sine);
  return { lat: Math.asin(sine) / RADIANS, lon: wrapLongitude(from.lon + east / RADIANS) };
}
