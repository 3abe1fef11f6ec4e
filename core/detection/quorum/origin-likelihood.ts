/**
 * How well a source in one cell of the map explains the arrivals and the silences.
 *
 * - An onset is the fast wave, the slow one (the fast one was too weak), something between them, or rarely neither.
 * - A device that could have detected the wave and has not speaks against the cell, the more the nearer it is.
 * - Sources far from all devices are rare: to be felt they have to be large, and large ones are rare.
 */
import type { Point, Wave } from './wave.ts';

/**
 * `first` and `later` are a station's first and second sharp onset; `emergent` is motion that rose slowly; `coda` is an onset
 * picked during earlier motion, which hides weak waves and has many onsets of its own.
 */
export type OnsetKind = 'first' | 'later' | 'emergent' | 'coda';

export interface Cell extends Point {
  /** Of its side. */
  readonly sizeM: number;
}

export interface Fit {
  /** Posterior mass of the cell. */
  readonly logWeight: number;
  /** Optimistic: as if the best point of the cell stood for all of it. Decides which cell is split next. */
  readonly logBound: number;
  readonly depthM: number;
}

interface Timed extends Point {
  /** After the first arrival. */
  readonly timeS: number;
}

interface Odds {
  readonly fast: number;
  readonly between: number;
  readonly slow: number;
  readonly stray: number;
}

const ODDS: Readonly<Record<OnsetKind, Odds>> = {
  first: { fast: 1, between: 0.15, slow: 0.15, stray: 0.002 },
  later: { fast: 0.1, between: 0.5, slow: 1, stray: 0.02 },
  coda: { fast: 1, between: 0.1, slow: 1, stray: 0.03 },
  emergent: { fast: 0.3, between: 1, slow: 0.2, stray: 0.01 },
};
/** The onset of the slow wave is less sharp. */
const SLOW_ERROR_FACTOR = 1.5;
/** The real speeds differ from the rule's by path, so the error grows with the travel time. */
const TRAVEL_TIME_ERROR = 0.03;
/** Spread of the distance to a station over a cell, as a part of its side. */
const CELL_SPREAD = 0.35;

/** A device is given this long after the wave to trigger, in seconds. */
const TO_TRIGGER_S = 1;
const HEARS_FAST = 0.9;
const HEARS_SLOW = 0.97;
/** The chance to hear falls off around the distance of the farthest device that heard, over this part of it. */
const FALL_OFF = 0.25;
/** The slow wave is stronger and is heard farther off. */
const SLOW_REACH = 1.3;

/**
 * How much rarer sources are that are felt from farther off: amplitude falls with (R + 25 km)^-2 and grows with e^(0.8 M)
 * (Esteva 1970), and the number of earthquakes falls with 10^-M (Gutenberg and Richter).
 */
const RARER_EXPONENT = (2 / 0.8) * Math.LN10;
const RARER_FROM_M = 25_000;

/** An arrival, with scratch fields for the source that is being tried. */
interface Onset extends Timed {
  readonly odds: Odds;
  fastS: number;
  slowS: number;
  fastErrorS: number;
  slowErrorS: number;
}

export class OriginLikelihood {
  readonly #onsets: readonly Onset[];
  readonly #silences: readonly Timed[];
  readonly #wave: Wave;
  readonly #arrivalErrorS: number;
  readonly #originTimes: Float64Array;

  constructor(
    arrivals: readonly (Timed & { readonly kind: OnsetKind })[],
    silences: readonly Timed[],
    { wave, arrivalErrorS }: { readonly wave: Wave; readonly arrivalErrorS: number },
  ) {
    this.#onsets = arrivals.map(({ x, y, timeS, kind }) => {
      return { x, y, timeS, odds: ODDS[kind], fastS: 0, slowS: 0, fastErrorS: 0, slowErrorS: 0 };
    });
    this.#silences = silences;
    this.#wave = wave;
    this.#arrivalErrorS = arrivalErrorS;
    this.#originTimes = new Float64Array(arrivals.length);
  }

  fit(cell: Cell): Fit {
    const spreadS = (CELL_SPREAD * cell.sizeM) / this.#wave.fast_m_s;
    let [weight, depthSum] = [0, 0];
    for (const depthM of this.#wave.depths_m) {
      const { nearestM, farthestM } = this.#place(cell, depthM, spreadS);
      const { timeS, likelihood } = this.#bestTime();
      const prior = (1 + nearestM / RARER_FROM_M) ** -RARER_EXPONENT;
      const own = likelihood * prior * this.#silence(cell, depthM, timeS, farthestM);
      weight += own;
      depthSum += own * depthM;
    }
    const logBound = Math.log(weight + Number.MIN_VALUE) + 2 * Math.log(cell.sizeM);
    const blur = Math.log(1 + (spreadS / this.#arrivalErrorS) ** 2) / 2;
    const depthM = weight > 0 ? depthSum / weight : (this.#wave.depths_m[0] ?? 0);
    return { logBound, logWeight: logBound - (this.#onsets.length - 1) * blur, depthM };
  }

  /** Seconds after the first arrival. */
  originTimeS(source: Point & { readonly depthM: number }): number {
    this.#place(source, source.depthM, 0);
    return this.#bestTime().timeS;
  }

  /** Of each arrival from the nearer of its two waves, seconds. */
  residualsS(source: Point & { readonly depthM: number }): readonly number[] {
    const originS = this.originTimeS(source);
    return this.#onsets.map(({ timeS, fastS, slowS }) =>
      Math.min(Math.abs(timeS - originS - fastS), Math.abs(timeS - originS - slowS)),
    );
  }

  /** Fills the scratch fields of the onsets. */
  #place(source: Point, depthM: number, spreadS: number) {
    const { fast_m_s: fast, slow_m_s: slow } = this.#wave;
    let [nearestM, farthestM] = [Infinity, 1];
    for (const onset of this.#onsets) {
      const slantM = slantBetween(source, onset, depthM);
      onset.fastS = slantM / fast;
      onset.slowS = slantM / slow;
      if (slantM < nearestM) nearestM = slantM;
      if (slantM > farthestM) farthestM = slantM;
    }
    for (const onset of this.#onsets) {
      // The path that all stations share only shifts the origin time.
      const pathVariance = (TRAVEL_TIME_ERROR * (onset.fastS - nearestM / fast)) ** 2 + spreadS ** 2;
      const slowPathVariance = (TRAVEL_TIME_ERROR * onset.slowS) ** 2 + ((spreadS * fast) / slow) ** 2;
      onset.fastErrorS = Math.sqrt(this.#arrivalErrorS ** 2 + pathVariance);
      onset.slowErrorS = Math.sqrt((SLOW_ERROR_FACTOR * this.#arrivalErrorS) ** 2 + slowPathVariance);
    }
    return { nearestM, farthestM };
  }

  /** Tries the origin time that most arrivals give as the fast wave, as the slow one, and that the earliest gives. */
  #bestTime(): { readonly timeS: number; readonly likelihood: number } {
    const times = this.#originTimes;
    const onsets = this.#onsets;
    for (let i = 0; i < times.length; i += 1) times[i] = (onsets[i]?.timeS ?? 0) - (onsets[i]?.fastS ?? 0);
    // The lower quartile or so: an arrival is never early, and late when it is the slow wave.
    const byEarliest = times.sort()[0] ?? 0;
    const byFast = times[Math.floor((times.length - 0.5) / 3)] ?? 0;
    for (let i = 0; i < times.length; i += 1) times[i] = (onsets[i]?.timeS ?? 0) - (onsets[i]?.slowS ?? 0);
    const bySlow = times.sort()[times.length >> 1] ?? 0;
    let [timeS, likelihood] = [byFast, this.#arrivals(byFast)];
    for (const other of [byEarliest, bySlow]) {
      const otherLikelihood = other === byFast ? 0 : this.#arrivals(other);
      if (otherLikelihood > likelihood) [timeS, likelihood] = [other, otherLikelihood];
    }
    return { timeS, likelihood };
  }

  #arrivals(originS: number): number {
    let likelihood = 1;
    for (const { timeS, odds, fastS, slowS, fastErrorS, slowErrorS } of this.#onsets) {
      const afterS = timeS - originS;
      const fast = odds.fast * bell((afterS - fastS) / fastErrorS);
      const slow = (odds.slow * bell((afterS - slowS) / slowErrorS) * fastErrorS * SLOW_ERROR_FACTOR) / slowErrorS;
      const isBetween = afterS > fastS && afterS < slowS + 2 * slowErrorS;
      const between = isBetween ? (odds.between * 2.5 * fastErrorS) / (slowS - fastS + 3 * slowErrorS) : 0;
      likelihood *= fast + slow + between + odds.stray;
    }
    return likelihood;
  }

  #silence(source: Point, depthM: number, originS: number, farthestM: number): number {
    const { fast_m_s: fast, slow_m_s: slow } = this.#wave;
    let likelihood = 1;
    for (const silence of this.#silences) {
      const slantM = slantBetween(source, silence, depthM);
      const listenedS = silence.timeS - originS - TO_TRIGGER_S;
      if (listenedS <= slantM / fast) continue;
      const isPastSlow = listenedS > slantM / slow;
      const reachM = isPastSlow ? farthestM * SLOW_REACH : farthestM;
      likelihood *=
        1 - (isPastSlow ? HEARS_SLOW : HEARS_FAST) / (1 + Math.exp((slantM - reachM) / (FALL_OFF * farthestM)));
    }
    return likelihood;
  }
}

/** Math.hypot would take ten times as long. */
function slantBetween(a: Point, b: Point, depthM: number): number {
  return Math.sqrt((a.x - b.x) ** 2 + (a.y - b.y) ** 2 + depthM * depthM);
}

/** A Gaussian with slightly heavier tails, without the cost of Math.exp. */
function bell(deviations: number): number {
  const half = 0.5 * deviations * deviations;
  return 1 / (1 + half * (1 + half * (0.5 + half / 6)));
}
