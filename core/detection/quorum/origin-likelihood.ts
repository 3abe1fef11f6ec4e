/**
 * Likelihood that a source in one grid cell explains the arrivals and the stations that have not triggered.
 *
 * An onset is the fast wave, the slow wave (if the fast one was too weak), something between them, or rarely neither. A
 * station that should have triggered and has not is evidence against the cell, more so the nearer it is. Sources far
 * from all stations have a low prior, because only rare large events are felt that far.
 */
import type { PlanePoint, WaveVelocityModel } from './wave.ts';

/**
 * `first` and `later` are a station's first and second sharp onset; `emergent` is motion that rose slowly; `coda` is an onset
 * picked during earlier motion, which hides weak waves and has many onsets of its own.
 */
export type OnsetKind = 'first' | 'later' | 'emergent' | 'coda';

export interface GridCell extends PlanePoint {
  /** Side length of the cell, in metres. */
  readonly sizeM: number;
}

export interface GridCellLikelihood {
  /** Log of the cell's posterior mass. */
  readonly logWeight: number;
  /** Upper bound of `logWeight`, as if the whole cell fitted like its best point. Decides which cell is split next. */
  readonly logBound: number;
  readonly depthM: number;
}

interface TimedPoint extends PlanePoint {
  /** Seconds after the first arrival. */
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
/** Relative travel-time error: real wave speeds vary by path. */
const TRAVEL_TIME_ERROR = 0.03;
/** Standard deviation of the distance to a station within a cell, as a fraction of the cell's side. */
const CELL_SPREAD = 0.35;

/** Seconds that a station is allowed for triggering after the wave arrives. */
const TRIGGER_DELAY_S = 1;
const FAST_TRIGGER_PROBABILITY = 0.9;
const SLOW_TRIGGER_PROBABILITY = 0.97;
/** The trigger probability falls off around the farthest triggered station, over this fraction of its distance. */
const FALL_OFF = 0.25;
/** The slow wave is stronger and triggers stations this many times farther away. */
const SLOW_REACH = 1.3;

/**
 * Exponent of the prior over distance: amplitude falls with (R + 25 km)^-2 and grows with e^(0.8 M) (Esteva 1970), and
 * the number of earthquakes falls with 10^-M (Gutenberg and Richter).
 */
const PRIOR_EXPONENT = (2 / 0.8) * Math.LN10;
const PRIOR_OFFSET_M = 25_000;

/** An arrival, with scratch fields for the candidate source. */
interface Onset extends TimedPoint {
  readonly odds: Odds;
  fastS: number;
  slowS: number;
  fastErrorS: number;
  slowErrorS: number;
}

export class OriginLikelihood {
  readonly #onsets: readonly Onset[];
  readonly #untriggered: readonly TimedPoint[];
  readonly #wave: WaveVelocityModel;
  readonly #arrivalErrorS: number;
  readonly #originTimes: Float64Array;

  constructor(
    arrivals: readonly (TimedPoint & { readonly kind: OnsetKind })[],
    untriggered: readonly TimedPoint[],
    { wave, arrivalErrorS }: { readonly wave: WaveVelocityModel; readonly arrivalErrorS: number },
  ) {
    this.#onsets = arrivals.map(({ x, y, timeS, kind }) => {
      return { x, y, timeS, odds: ODDS[kind], fastS: 0, slowS: 0, fastErrorS: 0, slowErrorS: 0 };
    });
    this.#untriggered = untriggered;
    this.#wave = wave;
    this.#arrivalErrorS = arrivalErrorS;
    this.#originTimes = new Float64Array(arrivals.length);
  }

  fit(cell: GridCell): GridCellLikelihood {
    const spreadS = (CELL_SPREAD * cell.sizeM) / this.#wave.fast_m_s;
    let [weight, depthSum] = [0, 0];
    for (const depthM of this.#wave.depths_m) {
      const { nearestM, farthestM } = this.#computeTravelTimes(cell, depthM, spreadS);
      const { timeS, likelihood } = this.#bestTime();
      const prior = (1 + nearestM / PRIOR_OFFSET_M) ** -PRIOR_EXPONENT;
      const own = likelihood * prior * this.#untriggeredLikelihood(cell, depthM, timeS, farthestM);
      weight += own;
      depthSum += own * depthM;
    }
    const logBound = Math.log(weight + Number.MIN_VALUE) + 2 * Math.log(cell.sizeM);
    const blur = Math.log(1 + (spreadS / this.#arrivalErrorS) ** 2) / 2;
    const depthM = weight > 0 ? depthSum / weight : (this.#wave.depths_m[0] ?? 0);
    return { logBound, logWeight: logBound - (this.#onsets.length - 1) * blur, depthM };
  }

  /** Best origin time for a source, in seconds after the first arrival. */
  originTimeS(source: PlanePoint & { readonly depthM: number }): number {
    this.#computeTravelTimes(source, source.depthM, 0);
    return this.#bestTime().timeS;
  }

  /** Residual of each arrival from the nearer of its two phases, in seconds. */
  residualsS(source: PlanePoint & { readonly depthM: number }): readonly number[] {
    const originS = this.originTimeS(source);
    return this.#onsets.map(({ timeS, fastS, slowS }) =>
      Math.min(Math.abs(timeS - originS - fastS), Math.abs(timeS - originS - slowS)),
    );
  }

  /** Computes each onset's travel times and errors for a candidate source. */
  #computeTravelTimes(source: PlanePoint, depthM: number, spreadS: number) {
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

  /**
   * Returns the best of three origin times: assuming most arrivals are the fast wave, assuming the slow wave, and from
   * the earliest arrival.
   */
  #bestTime(): { readonly timeS: number; readonly likelihood: number } {
    const times = this.#originTimes;
    const onsets = this.#onsets;
    for (let i = 0; i < times.length; i += 1) times[i] = (onsets[i]?.timeS ?? 0) - (onsets[i]?.fastS ?? 0);
    // Use roughly the lower quartile: an arrival is never early, but is late if it is the slow wave.
    const byEarliest = times.sort()[0] ?? 0;
    const byFast = times[Math.floor((times.length - 0.5) / 3)] ?? 0;
    for (let i = 0; i < times.length; i += 1) times[i] = (onsets[i]?.timeS ?? 0) - (onsets[i]?.slowS ?? 0);
    const bySlow = times.sort()[times.length >> 1] ?? 0;
    let [timeS, likelihood] = [byFast, this.#arrivalLikelihood(byFast)];
    for (const other of [byEarliest, bySlow]) {
      const otherLikelihood = other === byFast ? 0 : this.#arrivalLikelihood(other);
      if (otherLikelihood > likelihood) [timeS, likelihood] = [other, otherLikelihood];
    }
    return { timeS, likelihood };
  }

  #arrivalLikelihood(originS: number): number {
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

  #untriggeredLikelihood(source: PlanePoint, depthM: number, originS: number, farthestM: number): number {
    const { fast_m_s: fast, slow_m_s: slow } = this.#wave;
    let likelihood = 1;
    for (const station of this.#untriggered) {
      const slantM = slantBetween(source, station, depthM);
      const observedS = station.timeS - originS - TRIGGER_DELAY_S;
      if (observedS <= slantM / fast) continue;
      const isPastSlow = observedS > slantM / slow;
      const reachM = isPastSlow ? farthestM * SLOW_REACH : farthestM;
      likelihood *=
        1 -
        (isPastSlow ? SLOW_TRIGGER_PROBABILITY : FAST_TRIGGER_PROBABILITY) /
          (1 + Math.exp((slantM - reachM) / (FALL_OFF * farthestM)));
    }
    return likelihood;
  }
}

/** Avoids Math.hypot, which is ten times slower. */
function slantBetween(a: PlanePoint, b: PlanePoint, depthM: number): number {
  return Math.sqrt((a.x - b.x) ** 2 + (a.y - b.y) ** 2 + depthM * depthM);
}

/** A Gaussian with slightly heavier tails, without the cost of Math.exp. */
function bell(deviations: number): number {
  const half = 0.5 * deviations * deviations;
  return 1 / (1 + half * (1 + half * (0.5 + half / 6)));
}
