/**
 * The intensity that decides an earthquake's severity. It describes the epicentral region, whereas the peak of the rings
 * holds only right above the source, where even an M4.5 reaches VI.
 */
import { LocalPlaneProjection } from '../geo/local-plane.ts';
import { distanceM, type Position } from '../geo/position.ts';
import { cuaHeaton, rockAccelerationMS2 } from './attenuation.ts';
import { intensityOfMotion } from './intensity.ts';
import { credibleSites } from './measured-shaking.ts';
import { quantileOf } from './predict-shaking.ts';
import { faultDistanceM, lengthOf, type Posterior } from './source.ts';
import type { ShakingInput } from './estimate-shaking.ts';

const MIN_DEPTH_M = 20_000;

/** The intensity on rock, for a source that is at least 20 km deep. */
export function regionalIntensity(magnitude: number, awayM: number, depthM: number): number {
  const slantM = lengthOf(awayM, Math.max(depthM, MIN_DEPTH_M));
  return intensityOfMotion(rockAccelerationMS2(magnitude, slantM), cuaHeaton('sVelocity', magnitude, slantM));
}

/**
 * The highest regional intensity at the centres of the predicted footprints, or the highest credible measurement.
 *
 * @param posterior undefined while the magnitude is not being estimated
 */
export function severityIntensity(
  { source, predicted = [], measured, quorum = Infinity }: ShakingInput,
  posterior: Posterior | undefined,
): number {
  const expectedAt = posterior
    ? (place: Position) => medianAt(posterior, place)
    : source && ((place: Position) => regionalIntensity(source.magnitude, distanceM(source.position, place), 0));
  let highest = posterior ? Math.max(...predicted.map((centre) => medianAt(posterior, centre))) : 0;
  for (const { own, intensity } of credibleSites(measured, expectedAt, quorum)) {
    if (own <= highest) break;
    highest = Math.max(highest, intensity);
  }
  return highest;
}

function medianAt({ centre, sources }: Posterior, place: Position): number {
  const point = new LocalPlaneProjection(centre).toPoint(place);
  return quantileOf(sources, 0.5, (one) => regionalIntensity(one.magnitude, faultDistanceM(one, point), one.depthM));
}
