/**
 * The expected shaking that an earthquake alert carries, and how to read it.
 *
 * The worker evaluates the ground-motion model once and publishes it as rings of intensity. Every consumer interpolates
 * between the rings, so all of them agree without knowing the model.
 */
import { distanceM, type Position } from '../geo/position.ts';
import { waveArrivalMs, type Origin } from './arrival.ts';
import { intensityProfileOf, intensityRadiusM, MIN_INTENSITY, MIN_WARNING_INTENSITY } from './intensity.ts';
import type { IntensityRing, ShakingEstimate, ShakingFootprint, WarningHistory } from './shaking-schema.ts';

export type { IntensityRing, ShakingEstimate, ShakingFootprint, WarningHistory };

export interface ShakingEvidence {
  readonly origin?: Origin | undefined;
  readonly shaking?: ShakingEstimate | undefined;
  readonly warning_history?: WarningHistory | undefined;
}

export interface LocalShaking {
  /** Intensity by the current estimate, which may decrease. For display. */
  readonly intensity: number;
  /** Highest intensity that any version of the alert expected. Decides who is warned. */
  readonly warnedIntensity: number;
  /** Arrival time of the S wave, Unix microseconds. Undefined without an origin. */
  readonly arrivalUs: number | undefined;
}

/** Intensity is nearly linear in log(distance + this offset). */
const INTERPOLATION_OFFSET_M = 10_000;

/** The expected shaking at a place. Undefined for an alert without a shaking estimate. */
export function shakingAt({ origin, shaking }: ShakingEvidence, place: Position): LocalShaking | undefined {
  if (shaking === undefined) return undefined;
  return {
    intensity: intensityAt(expectedFootprints(shaking), place),
    warnedIntensity: intensityAt(shaking.warned, place),
    arrivalUs: origin && Math.round(waveArrivalMs(origin, distanceM(origin, place), shaking.s_wave_m_s) * 1000),
  };
}

export function expectedFootprints({
  source,
  sites,
}: Pick<ShakingEstimate, 'source' | 'sites'>): readonly ShakingFootprint[] {
  return source === undefined ? sites : [source, ...sites];
}

export function intensityAt(footprints: readonly ShakingFootprint[], place: Position): number {
  return maxIntensityInArea(footprints, (centre) => distanceM(centre, place));
}

/** The highest intensity in an area. @param distanceToM from a centre to the nearest point of the area; 0 inside it */
export function maxIntensityInArea(
  footprints: readonly ShakingFootprint[],
  distanceToM: (centre: Position) => number,
): number {
  let highest = MIN_INTENSITY;
  for (const footprint of footprints) {
    highest = Math.max(highest, intensityAtDistance(footprint.rings, distanceToM(footprint)));
  }
  return highest;
}

export function intensityAtDistance(rings: readonly IntensityRing[], awayM: number): number {
  const index = rings.findIndex(({ radius_m: radiusM }) => awayM <= radiusM);
  const [inner, outer] = [rings[index - 1], rings[index]];
  if (outer === undefined) return MIN_INTENSITY;
  if (inner === undefined) return outer.intensity;
  const fromInner = (radiusM: number): number =>
    Math.log((radiusM + INTERPOLATION_OFFSET_M) / (inner.radius_m + INTERPOLATION_OFFSET_M));
  return inner.intensity + (fromInner(awayM) / fromInner(outer.radius_m)) * (outer.intensity - inner.intensity);
}

/** Whether each ring of `inner` lies within a ring of `outer` that has at least its intensity. */
export function covers(outer: ShakingFootprint, inner: ShakingFootprint): boolean {
  const apartM = distanceM(outer, inner);
  return inner.rings.every((ring) =>
    outer.rings.some((other) => other.intensity >= ring.intensity && other.radius_m >= ring.radius_m + apartM),
  );
}

/** Radius within which a footprint expects at least this intensity class; undefined if it never does. */
export function intensityClassRadiusM({ rings }: ShakingFootprint, intensityClass: number): number | undefined {
  return rings.findLast(({ intensity }) => intensity >= intensityClass)?.radius_m;
}

/** Radius within which a footprint predicts intensity III or more; undefined if it never does. */
export function warnedRadiusM({ rings }: ShakingFootprint): number | undefined {
  const index = rings.findLastIndex(({ intensity }) => intensity >= MIN_WARNING_INTENSITY);
  const [inner, outer] = [rings[index], rings[index + 1]];
  // If no ring is exactly intensity III, use the next ring out as an upper bound.
  return inner === undefined || inner.intensity === MIN_WARNING_INTENSITY ? inner?.radius_m : (outer ?? inner).radius_m;
}

/** The intensity at the epicentre, then one ring for each class down to I. */
export function intensityRingsForMagnitude(magnitude: number, depthM = 0): IntensityRing[] {
  const peak = Math.floor(intensityProfileOf(magnitude, depthM)(0) * 100) / 100;
  const rings = [{ intensity: peak, radius_m: 0 }];
  for (let intensity = Math.floor(peak); intensity >= MIN_INTENSITY; intensity -= 1) {
    const radiusM = intensityRadiusM(magnitude, intensity, depthM);
    if (radiusM !== undefined) rings.push({ intensity, radius_m: radiusM });
  }
  return rings;
}
