/** Averages a prediction for one place and time over the sources of an earthquake's posterior. */
import { LocalPlaneProjection } from '../../../geo/local-plane.ts';
import type { Position } from '../../../geo/position.ts';
import { lengthOf, type Posterior } from '../../../seismology/source.ts';
import { Wavefield } from '../../../seismology/wavefield.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import { sourceModelOf } from '../locate.ts';
import { arrivalToleranceS, eventCentreOf } from '../quorum-event.ts';
import type { DetectedEarthquake } from './detected-earthquake.ts';

/** Assumed until a magnitude has been estimated. */
const DEFAULT_MAGNITUDE = 5;
/** No P wave is faster than this multiple of its speed in the crust, and no pick is this long before it. */
const WAVEFRONT = { speedFactor: 1.4, marginS: 30 };

export const magnitudeOf = ({ shaking }: DetectedEarthquake): number => shaking?.magnitude ?? DEFAULT_MAGNITUDE;

/** Falls back to one point source at the origin if the event has no measured motion or was checkpointed by 0.3.0. */
export function posteriorOf(event: DetectedEarthquake): Posterior {
  if (event.posterior !== undefined) return event.posterior;
  const point = { x: 0, y: 0, timeS: 0, east: 0, north: 1, aheadM: 0, behindM: 0 };
  const { timeUs = event.members[0]?.onsetUs ?? 0, depthM = 0 } = event.origin ?? {};
  return {
    centre: eventCentreOf(event),
    timeUs,
    gain: 1,
    points: [],
    sources: [{ ...point, depthM, magnitude: magnitudeOf(event) }],
  };
}

interface Predictor {
  readonly plane: LocalPlaneProjection;
  readonly fields: readonly Wavefield[];
  readonly frontMS: number;
  /** No source's waves are near a place before the front would reach it from the centre at this time. */
  readonly frontS: number;
}

const predictors = new WeakMap<Posterior, Predictor>();

function predictorOf(rule: QuorumRule, posterior: Posterior): Predictor {
  const known = predictors.get(posterior);
  if (known !== undefined) return known;
  const { centre, sources } = posterior;
  const model = sourceModelOf(rule, true);
  const frontMS = WAVEFRONT.speedFactor * model.fast_m_s;
  const startS = Math.min(...sources.map(({ x, y, timeS }) => timeS - lengthOf(x, y) / frontMS));
  const predictor = {
    plane: new LocalPlaneProjection(centre),
    fields: sources.map((source) => new Wavefield(source, model)),
    frontMS,
    frontS: startS - WAVEFRONT.marginS - arrivalToleranceS(rule),
  };
  predictors.set(posterior, predictor);
  return predictor;
}

/**
 * The mean without the highest value, because one stray source explains nothing. It is 0 far ahead of the waves.
 *
 * @param limit for values from 0 to 1: the sum stops as soon as it is certain on which side of this limit the mean lies
 */
export function posteriorMean(
  rule: QuorumRule,
  event: DetectedEarthquake,
  { position, timeUs }: { readonly position: Position; readonly timeUs: number },
  valueOf: (field: Wavefield, timeS: number) => number,
  limit = NaN,
): number {
  const posterior = posteriorOf(event);
  const { plane, fields, frontMS, frontS } = predictorOf(rule, posterior);
  const place = plane.toPoint(position);
  const timeS = (timeUs - posterior.timeUs) / 1e6;
  if (timeS < frontS + lengthOf(place.x, place.y) / frontMS) return 0;
  const count = Math.max(1, fields.length - 1);
  let [sum, stray, remaining] = [0, 0, fields.length];
  for (const field of fields) {
    const value = valueOf(field.at(place, timeS), timeS);
    sum += value;
    remaining -= 1;
    if (fields.length > 1 && value > stray) stray = value;
    if ((sum - stray) / count > limit || (sum - stray + remaining) / count < limit) break;
  }
  return (sum - stray) / count;
}
