import type { Position } from '../geo/position.ts';

/** A hypocentre and its origin time in Unix microseconds, as alerts carry them. */
export interface Origin extends Position {
  readonly depth_m: number;
  readonly time_us: number;
}

/** Seconds that a wave takes along a straight ray. @param awayM distance from the epicentre */
export const travelTimeS = (awayM: number, depthM: number, speedMS: number): number =>
  Math.hypot(awayM, depthM) / speedMS;

/** When a wave reaches a distance from the epicentre, in Unix milliseconds. */
export const waveArrivalMs = (origin: Origin, awayM: number, speedMS: number): number =>
  origin.time_us / 1000 + travelTimeS(awayM, origin.depth_m, speedMS) * 1000;
