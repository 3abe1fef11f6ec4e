/** Whether a listed earthquake can have shaken an alert's stations as hard as they were shaken. */
import { distanceM, type Position } from '../geo/position.ts';
import type { ListedEarthquake } from '../seismic-formats/read-event-text.ts';
import { cuaHeaton, fittedDepthM } from '../seismology/attenuation.ts';
import { ruptureLengthM } from '../seismology/source.ts';
import type { RaisedAlert, Vote } from './raised-alert.ts';

type Source = Pick<ListedEarthquake, 'origin' | 'magnitude'>;

/** Two standard deviations of the ground-motion equations. */
export const USUAL_EXCESS = 4;
/** A lake bed such as Mexico City's amplifies about this much, at this period. */
const BASIN = { gain: 8, periodS: 2 };
/** Shaking that exceeds the expected by more than this factor has another cause. */
export const MAX_EXCESS = USUAL_EXCESS * BASIN.gain;
/** From this depth, waves come up through a slab that absorbs far less than the crust of the equations. */
const SLAB = { depthM: 70_000, gain: 10 };
const SURFACE_WAVE_PERIOD_S = 20;
const DEGREE_M = 111_195;
/** About the weakest motion that triggers the shipped rule: three times its noise floor. */
const WEAKEST_TRIGGER_MS2 = 0.005;

const toAcceleration = (velocityMS: number, periodS: number): number => (2 * Math.PI * velocityMS) / periodS;

/** By the definition of the surface-wave magnitude, `M = log(A/T) + 1.66 log Δ + 3.3`, in micrometres and degrees. */
const surfaceWaveVelocityMS = (magnitude: number, awayM: number): number =>
  2e-6 * Math.PI * 10 ** (magnitude - 1.66 * Math.log10(awayM / DEGREE_M) - 3.3);

/**
 * The average peak, had the rupture run towards the station. High frequencies die out within a few hundred kilometres,
 * so ever longer periods carry the peak from there on.
 */
function expectedPeakMS2({ origin, magnitude }: Source, epicentralM: number): number {
  const slantM = Math.hypot(Math.max(0, epicentralM - ruptureLengthM(magnitude)), fittedDepthM(origin.depth_m));
  const gain = origin.depth_m >= SLAB.depthM ? SLAB.gain : 1;
  return Math.max(
    gain * cuaHeaton('sAcceleration', magnitude, slantM),
    gain * toAcceleration(cuaHeaton('sVelocity', magnitude, slantM), BASIN.periodS),
    toAcceleration(surfaceWaveVelocityMS(magnitude, Math.max(DEGREE_M, slantM)), SURFACE_WAVE_PERIOD_S),
  );
}

/** For a vote without amplitudes. The alert's estimate was fitted to them, so it reflects them even if it is mislocated. */
function leastPeaksMS2({ earthquake: { origin, shaking } }: RaisedAlert, at: Position): NonNullable<Vote['peakMS2']> {
  const estimated =
    origin === undefined || shaking?.magnitude === undefined
      ? 0
      : cuaHeaton('sAcceleration', shaking.magnitude, Math.hypot(distanceM(origin, at), origin.depth_m));
  return { first: WEAKEST_TRIGGER_MS2, highest: Math.max(WEAKEST_TRIGGER_MS2, estimated / USUAL_EXCESS) };
}

/** The factor by which most of the stations exceeded what this earthquake should have caused there. */
export function shakingExcess(alert: RaisedAlert, source: Source, peak: 'first' | 'highest'): number {
  const factors = alert.votes.map(
    ({ position, peakMS2 = leastPeaksMS2(alert, position) }) =>
      peakMS2[peak] / expectedPeakMS2(source, distanceM(source.origin, position)),
  );
  return factors.sort((a, b) => b - a)[factors.length >> 1] ?? Infinity;
}

export const canTriggerAt = (source: Source, epicentralM: number): boolean =>
  MAX_EXCESS * expectedPeakMS2(source, epicentralM) >= WEAKEST_TRIGGER_MS2;
