/** One possible source of an event, and when its waves reach a place. */
import type { Position } from '../geo/position.ts';

/** A wave that spreads from a point below ground in two phases, like an earthquake's P and S waves. */
export interface WaveVelocityModel {
  /** Speed of the first phase (P wave), in metres per second. */
  readonly fast_m_s: number;
  /** Speed of the slower, stronger phase (S wave), in metres per second. */
  readonly slow_m_s: number;
  /** Usual source depths, in metres. */
  readonly depths_m: readonly number[];
}

export interface Medium extends WaveVelocityModel {
  /** The waves run through the Earth's crust and mantle. */
  readonly isEarth: boolean;
}

export interface PlanePoint {
  /** Metres east (`x`) and north (`y`) of a reference position. */
  readonly x: number;
  readonly y: number;
}

/** The field names are part of the checkpoint format. */
export interface Source extends PlanePoint {
  readonly depthM: number;
  /** Seconds after the reference time. */
  readonly timeS: number;
  readonly magnitude: number;
  /** Unit vector along the fault, and how far the rupture extends from the hypocentre with it and against it. */
  readonly east: number;
  readonly north: number;
  readonly aheadM: number;
  readonly behindM: number;
}

/** The posterior distribution of an event's source, as equally weighted samples. */
export interface Posterior {
  /** The reference position and time (Unix microseconds) of the sources. */
  readonly centre: Position;
  readonly timeUs: number;
  readonly sources: readonly Source[];
  /** The samples in the sampler's unit-cube coordinates, to warm-start the next estimate. */
  readonly points: readonly (readonly number[])[];
  readonly mainshock?: Mainshock | undefined;
  /** This earthquake's accelerations, as a multiple of the usual ones. */
  readonly gain: number;
}

/** An earlier earthquake whose alert or coda had not ended when the next one began. */
export interface Mainshock {
  readonly position: Position;
  readonly timeUs: number;
  /** The pick that completed the next one's quorum was in a coda. */
  readonly isInCoda?: true | undefined;
}

/** iasp91 (Kennett and Engdahl 1991): the mantle begins at 35 km, and is faster than the lower crust by 8.04 to 6.5. */
const CRUST_M = 35_000;
const MANTLE_SLOWNESS = 6.5 / 8.04;
/** Ruptures run at about 0.8 times the speed of the S wave (Geller 1976). */
export const RUPTURE_SPEED_M_S = 2800;

/** A stress drop of about 3 MPa gives 2 s at M5 and 20 s at M7. */
export const ruptureDurationS = (magnitude: number): number => 2 * Math.exp((Math.LN10 * (magnitude - 5)) / 2);

/** Wells and Coppersmith (1994), all fault types: 3 km at M5, 50 km at M7. */
export const ruptureLengthM = (magnitude: number): number => 1000 * Math.exp(Math.LN10 * (0.59 * magnitude - 2.44));

/** Avoids Math.hypot, which is ten times slower. */
export const lengthOf = (a: number, b: number): number => Math.sqrt(a * a + b * b);

/** The length of crust that takes as long as the straight path, which from a deep source runs partly in the mantle. */
function crustalPathM({ isEarth }: Medium, depthM: number, awayM: number): number {
  const inMantle = isEarth && depthM > CRUST_M ? 1 - CRUST_M / depthM : 0;
  return lengthOf(awayM, depthM) * (1 - inMantle * (1 - MANTLE_SLOWNESS));
}

/** Travel time of the fast wave. Beyond about 200 km, the wave along the top of the mantle arrives first. */
export function fastTravelS(medium: Medium, depthM: number, awayM: number): number {
  const directM = crustalPathM(medium, depthM, awayM);
  const crossedM = 2 * CRUST_M - Math.min(depthM, CRUST_M);
  if (!medium.isEarth || awayM < 2 * crossedM) return directM / medium.fast_m_s;
  const refractedM =
    MANTLE_SLOWNESS * lengthOf(awayM, Math.max(0, depthM - CRUST_M)) +
    crossedM * Math.sqrt(1 - MANTLE_SLOWNESS * MANTLE_SLOWNESS);
  return Math.min(directM, refractedM) / medium.fast_m_s;
}

/** Travel time of the slow wave. Its strong part stays in the crust. */
export function slowTravelS(medium: Medium, depthM: number, awayM: number): number {
  return crustalPathM(medium, depthM, awayM) / medium.slow_m_s;
}

/**
 * The source with the magnitude that its P wave can have shown at the reference position by then. Large and small earthquakes
 * begin alike, and differ only from half the smaller one's duration, or a quarter if it is abrupt. Anything more is a guess.
 *
 * @param growthS how long the stations' peaks have grown after a wave's arrival. Near a fault the equations saturate, so a
 * great earthquake that has only begun fits as well as a moderate one that is over; but flat peaks have not shown it.
 */
export function grownUntil(source: Source, medium: Medium, untilS: number, growthS = Infinity): Source {
  const awayM = lengthOf(source.x, source.y);
  const fastS = fastTravelS(medium, source.depthM, awayM);
  // The P wave may have grown until the S wave hid it. Both show the same rupture from its start, so their times do not add.
  const shownS = Math.max(slowTravelS(medium, source.depthM, awayM) - fastS, growthS);
  const seenS = Math.min(untilS - source.timeS - fastS, shownS);
  const share = Math.max(ruptureDurationS(4), 4 * seenS) / ruptureDurationS(source.magnitude);
  return { ...source, magnitude: source.magnitude + 2 * Math.log10(Math.min(1, share)) };
}

/** How far along the fault its nearest point to a place lies; negative behind the hypocentre. */
export function nearestAlongM(source: Source, { x, y }: PlanePoint): number {
  const alongM = (x - source.x) * source.east + (y - source.y) * source.north;
  return Math.min(source.aheadM, Math.max(-source.behindM, alongM));
}

/** Distance along the surface from a place to a point of the fault; by default to the nearest. */
export function faultDistanceM(source: Source, place: PlanePoint, alongM = nearestAlongM(source, place)): number {
  return lengthOf(place.x - source.x - alongM * source.east, place.y - source.y - alongM * source.north);
}
