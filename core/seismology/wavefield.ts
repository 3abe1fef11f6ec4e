/** What a station would record if a source were the true one: the envelopes of the Virtual Seismologist. */
import { cuaHeaton, fittedDepthM, riseTimeS } from './attenuation.ts';
import {
  fastTravelS,
  faultDistanceM,
  lengthOf,
  nearestAlongM,
  RUPTURE_SPEED_M_S,
  ruptureDurationS,
  slowTravelS,
  type Medium,
  type PlanePoint,
  type Source,
} from './source.ts';

/** The equations are for one horizontal axis, and stations report the length of the vector of three. */
const VECTOR_GAIN = { p: Math.sqrt(3), s: 1.25 };
/**
 * Stations filter out the long periods that make an earthquake above M6.5 larger, so its displacement grows with the
 * cube root of the moment (Brune 1970), about 0.6 times as fast as the equations say.
 */
const SATURATION = { from: 6.5, slope: 0.6 };
/** Shaking lasts as long as the rupture, plus a time that grows with the path (Boore 2003). */
const SHAKING_S = { least: 5, perM: 1 / 20_000 };

/** The equations are tabulated, by magnitude and by the square root of the distance, because they would dominate the time. */
const TABLE = { perMagnitude: 50, perRootM: 1 / 8, distances: 160 };
const COLUMNS = ['pAcceleration', 'sAcceleration', 'pDisplacement', 'sDisplacement', 'p', 's'] as const;
const WIDTH = COLUMNS.length;
const tables: Float32Array[] = [];

function tabulate(magnitude: number): Float32Array {
  return Float32Array.from({ length: WIDTH * (TABLE.distances + 1) }, (_, index) => {
    const slantM = Math.max(1000, (Math.floor(index / WIDTH) / TABLE.perRootM) ** 2);
    const column = COLUMNS[index % WIDTH] ?? 'p';
    if (column === 'p' || column === 's')
      return lengthOf(riseTimeS(column, magnitude, slantM), ruptureDurationS(magnitude) / 2);
    const excess = column.endsWith('Displacement') ? Math.max(0, magnitude - SATURATION.from) : 0;
    const gain = column.startsWith('p') ? VECTOR_GAIN.p : VECTOR_GAIN.s;
    return gain * cuaHeaton(column, magnitude - excess * (1 - SATURATION.slope), slantM);
  });
}

function lookUp(table: Float32Array, row: number, column: number): number {
  const index = Math.floor(row) * WIDTH + column;
  const below = table[index] ?? 0;
  return below + (row - Math.floor(row)) * ((table[index + WIDTH] ?? 0) - below);
}

/** `at` sets the fields for one station. They are reused, because a posterior needs tens of thousands of predictions. */
export class Wavefield {
  /** P arrival, S arrival and end of strong shaking, in seconds after the posterior's reference time. */
  fastS = 0;
  slowS = 0;
  endS = 0;
  /** Distance to the nearest part of the fault that has broken. */
  slantM = 0;
  /** Peaks until the given time, in m/s² and m. */
  acceleration = 0;
  displacement = 0;
  /** Latest expected time of the peak acceleration so far. */
  peakS = 0;
  /** The peak acceleration of the whole P wave. */
  fastAcceleration = 0;
  /** Seconds that the P wave takes to reach it. */
  riseS = 0;

  readonly #source: Source;
  readonly #medium: Medium;
  readonly #durationS: number;
  readonly #table: Float32Array;

  constructor(source: Source, medium: Medium) {
    this.#source = source;
    this.#medium = medium;
    this.#durationS = ruptureDurationS(source.magnitude);
    const step = Math.max(0, Math.round(source.magnitude * TABLE.perMagnitude));
    this.#table = tables[step] ??= tabulate(step / TABLE.perMagnitude);
  }

  at(place: PlanePoint, untilS: number): this {
    const table = this.#table;
    const delayS = this.#arrive(place, untilS);
    const row = Math.min(TABLE.distances - 1, Math.sqrt(this.slantM) * TABLE.perRootM);
    this.riseS = lookUp(table, row, 4);
    const fast = Math.min(1, Math.max(0, untilS - this.fastS) / this.riseS);
    const slowRiseS = lookUp(table, row, 5);
    const slow = Math.min(1, Math.max(0, untilS - this.slowS) / slowRiseS);
    this.fastAcceleration = lookUp(table, row, 0);
    this.acceleration = Math.max(Math.sqrt(fast) * this.fastAcceleration, Math.sqrt(slow) * lookUp(table, row, 1));
    this.peakS = Math.min(untilS, slow > 0 ? this.slowS + delayS + slowRiseS : this.fastS + this.riseS);
    this.displacement = Math.max(fast * lookUp(table, row, 2), slow * lookUp(table, row, 3));
    return this;
  }

  #arrive(place: PlanePoint, untilS: number): number {
    const source = this.#source;
    const awayM = lengthOf(place.x - source.x, place.y - source.y);
    this.fastS = source.timeS + fastTravelS(this.#medium, source.depthM, awayM);
    this.slowS = source.timeS + slowTravelS(this.#medium, source.depthM, awayM);
    // The S waves of the nearest part of the fault arrive only after the rupture has run there.
    const alongM = untilS > this.slowS ? nearestAlongM(source, place) : 0;
    const nearestM = alongM === 0 ? awayM : faultDistanceM(source, place, alongM);
    const delayS = Math.abs(alongM) / RUPTURE_SPEED_M_S - (awayM - nearestM) / this.#medium.slow_m_s;
    const isBroken = alongM === 0 || untilS >= this.slowS + delayS;
    this.slantM = lengthOf(
      isBroken ? nearestM : faultDistanceM(source, place, (alongM * (untilS - this.slowS)) / delayS),
      fittedDepthM(source.depthM),
    );
    this.endS = this.slowS + delayS + SHAKING_S.least + this.#durationS + awayM * SHAKING_S.perM;
    return delayS;
  }
}
