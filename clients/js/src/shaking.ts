import type { Evidence, Footprint } from './messages.ts';

interface Position {
  readonly lat: number;
  readonly lon: number;
}

export interface LocalShaking {
  /** Modified Mercalli intensity by the current estimate, from 1 to 10. It may fall in a later version. */
  readonly intensity: number;
  /**
   * Integer part of the intensity: 3 is weak, 4 light, 5 moderate, 6 strong, 7 very strong, 8 severe, 9 violent, 10
   * extreme.
   */
  readonly intensityClass: number;
  /** The highest intensity that any version of the alert predicted here, or 1 if below 3. Filters use this value. */
  readonly warnedIntensity: number;
  /** When the S wave arrives, Unix microseconds. Undefined while the earthquake is not located. */
  readonly arrivalUs: number | undefined;
}

const EARTH_RADIUS_M = 6_371_008.8;
const RADIANS = Math.PI / 180;
const MIN_INTENSITY = 1;
/** Intensity is nearly linear in log(distance + this offset). */
const INTERPOLATION_OFFSET_M = 10_000;

/**
 * The shaking that an alert expects at a position; undefined for an alert without an estimate.
 *
 * @throws RangeError if the position is not a latitude and longitude in degrees
 */
export function shakingAt(
  { evidence }: { readonly evidence: Pick<Evidence, 'origin' | 'shaking'> },
  position: Position,
): LocalShaking | undefined {
  if (!Number.isFinite(position.lat) || !Number.isFinite(position.lon) || Math.abs(position.lat) > 90) {
    throw new RangeError('position must be { lat, lon } in degrees, with lat from -90 to 90');
  }
  const { origin, shaking } = evidence;
  if (shaking === undefined) return undefined;
  const { source, sites, warned, s_wave_m_s: speed } = shaking;
  const intensity = intensityAt(source === undefined ? sites : [source, ...sites], position);
  return {
    intensity,
    intensityClass: Math.floor(intensity),
    warnedIntensity: intensityAt(warned, position),
    arrivalUs:
      origin && Math.round(origin.time_us + (Math.hypot(distanceM(origin, position), origin.depth_m) / speed) * 1e6),
  };
}

function intensityAt(footprints: readonly Footprint[], position: Position): number {
  return Math.max(MIN_INTENSITY, ...footprints.map((each) => interpolate(each, distanceM(each, position))));
}

function interpolate({ rings }: Footprint, fromCentreM: number): number {
  const index = rings.findIndex((ring) => fromCentreM <= ring.radius_m);
  const [inner, outer] = [rings[index - 1], rings[index]];
  if (outer === undefined) return MIN_INTENSITY;
  if (inner === undefined) return outer.intensity;
  const logRatio = (radiusM: number): number =>
    Math.log((radiusM + INTERPOLATION_OFFSET_M) / (inner.radius_m + INTERPOLATION_OFFSET_M));
  return inner.intensity + (logRatio(fromCentreM) / logRatio(outer.radius_m)) * (outer.intensity - inner.intensity);
}

function distanceM(a: Position, b: Position): number {
  const north = Math.sin(((b.lat - a.lat) * RADIANS) / 2);
  const east = Math.sin(((b.lon - a.lon) * RADIANS) / 2);
  const haversine = north ** 2 + Math.cos(a.lat * RADIANS) * Math.cos(b.lat * RADIANS) * east ** 2;
  return 2 * EARTH_RADIUS_M * Math.asin(Math.min(1, Math.sqrt(haversine)));
}
