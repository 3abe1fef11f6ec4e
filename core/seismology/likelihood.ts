/**
 * How much more probable the stations' onsets, amplitudes and silence are with a source than without it.
 *
 * Every term has heavy tails and a floor, so a station with a wrong clock, a wrong unit or a dead sensor costs the true
 * source a bounded factor, however wrong it is.
 */
import type { PeakGroundMotion } from './motion.ts';
import { lengthOf, type Medium, type PlanePoint, type Mainshock, type Source } from './source.ts';
import { Wavefield } from './wavefield.ts';

export interface Onset {
  readonly timeS: number;
  /** `first`: sharp, at a station at rest. `later`: sharp, at a moving station. `emergent`: the motion rose slowly. */
  readonly kind: 'first' | 'later' | 'emergent';
  /** How often the station has such an onset without this source, per second. */
  readonly otherRate: number;
}

/** A station without onsets and peaks is silent. */
export interface Observation extends PlanePoint {
  /** End of its data. */
  readonly untilS: number;
  /** Its peaks before the source: noise, or the coda of another earthquake. */
  readonly background: Pick<PeakGroundMotion, 'acceleration' | 'displacement'>;
  readonly onsets: readonly Onset[];
  readonly peak?: PeakGroundMotion | undefined;
  /** Any source that predicts at least this peak fits it. */
  readonly isLowerBound?: true | undefined;
  /** When the acceleration peaked; NaN if that is unknown. */
  readonly peakS: number;
}

export interface SourceModel extends Medium {
  /** Standard deviation of an onset in seconds, from clock and picker. */
  readonly onsetErrorS: number;
  /** Sources are sought up to this distance from the first station. */
  readonly reachM: number;
  /** Without amplitudes, the magnitude only stands for the distance at which stations still trigger. */
  readonly hasAmplitudes: boolean;
  /** An earthquake of the last minutes, whose aftershock this may be. */
  readonly mainshock?: (Pick<Source, 'x' | 'y' | 'timeS'> & Pick<Mainshock, 'isInCoda'>) | undefined;
}

/** The P wave breaks more clearly than the S wave, so its pick has this share of the error. */
const P_ERROR_SHARE = 0.7;
/** Wave speeds vary by path by about this fraction. */
const PATH_ERROR = 0.05;
/** Scatter of a station's peak around the equations within one earthquake: 0.25 log10 units (Cua and Heaton 2007). */
const STATION_SIGMA = 0.25 * Math.LN10;
/**
 * Scatter of a whole earthquake around the equations. Acceleration depends more on the stress drop. The value for
 * displacement was chosen on recordings, with each region left out in turn.
 */
const EVENT_SIGMA = { displacement: 0.15 * Math.LN10, acceleration: 0.25 * Math.LN10 };
/** Scale of the logarithm of the time from the P wave to the peak. Assumed: with heavy tails, a scatter of a factor of 1.7. */
const PEAK_TIME_SIGMA = 0.3;
/** The equations end at 200 km. Their error is taken to grow beyond. */
const FITTED_M = 200_000;
/** Pickers fire at seven to nine times the mean energy of the background, which is about twice its peak. */
const TRIGGER_GAIN = 2;
/** Probability that a sensor misses a wave, or misreports its size: it is dead, loose or wrongly scaled. */
const FAULT_PROBABILITY = 0.1;
/** Without the source, peaks a few times the background are common, and the largest are rare: the scale of their logarithm. */
const OTHER_PEAK_SCALE = 1.5;

/** Student's t with three degrees of freedom. */
function heavyTailed(residual: number, scale: number): number {
  const spread = 3 * scale * scale + residual * residual;
  return (9 * 0.3676 * scale * scale * scale) / (spread * spread);
}

const combinedError = (a: number, b: number, c: number): number => Math.sqrt(a * a + b * b + c * c);

/** Probability that a peak exceeds a threshold, given the ratio of its prediction to that threshold. */
export function exceedance(ratio: number): number {
  // A logistic distribution of the logarithm, whose standard deviation is that of a station.
  const odds = ratio * ratio * ratio;
  return 1 - 1 / (1 + odds);
}

/**
 * Probability per second of this onset. A first onset is the P wave if that was strong enough, and otherwise the S wave
 * or something between them.
 *
 * @param field set to the station
 * @param seesFast probability that the P wave triggers the station
 */
export function onsetDensity(
  field: Wavefield,
  { timeS, kind }: Omit<Onset, 'otherRate'>,
  seesFast: number,
  errorS: number,
): number {
  const { fastS, slowS } = field;
  // The path that all stations share only shifts the origin time, so errors grow from the anchor, where time is 0.
  // A weak wave is picked only when it has risen out of the noise.
  const lateS = (Math.min(1, Math.max(0, 1 - FAULT_PROBABILITY - seesFast)) * field.riseS) / 2;
  const fastErrorS = combinedError(P_ERROR_SHARE * errorS, lateS, PATH_ERROR * fastS);
  const slowErrorS = combinedError(errorS, lateS, PATH_ERROR * (2 * slowS - fastS));
  const spanS = slowS - fastS + 3 * slowErrorS;
  const between = timeS > fastS && timeS < fastS + spanS ? 1 / spanS : 0;
  const fast = seesFast * heavyTailed(timeS - fastS - lateS, fastErrorS);
  const slow = heavyTailed(timeS - slowS, slowErrorS);
  if (kind === 'first') return fast + ((1 - seesFast) * (slow + between)) / 2;
  return kind === 'later' ? (fast + slow) / 2 + between / 6 : (fast + slow) / 6 + (2 * between) / 3;
}

const triggerProbability = (acceleration: number, { background }: Observation): number =>
  (1 - FAULT_PROBABILITY) * exceedance(acceleration / (TRIGGER_GAIN * background.acceleration));

/** One station's peak. The first three fields are set for each source. */
interface PeakResidual {
  /** Logarithm of the measured peak over the predicted one. */
  residual: number;
  /** How much the source, and not the background, decides the predicted peak: 0 to 1. */
  share: number;
  scale: number;
  readonly measured: number;
  readonly background: number;
  /** Probability density of the peak's logarithm without the source. */
  readonly noiseDensity: number;
  readonly isLowerBound: boolean;
}

/** The residuals of one kind of peak at all stations, and the part that they share. Reused for each source. */
class Residuals {
  /** Logarithm of the factor by which the whole earthquake departs from the equations. */
  eventTerm = 0;
  readonly #precision: number;
  readonly #byStation: readonly (PeakResidual | undefined)[];
  readonly #measured: readonly PeakResidual[];

  constructor(observations: readonly Observation[], kind: 'acceleration' | 'displacement') {
    this.#precision = 1 / EVENT_SIGMA[kind] ** 2;
    this.#byStation = observations.map(({ peak, isLowerBound = false, background: { [kind]: background } }) => {
      if (peak === undefined || peak[kind] === 0) return undefined;
      const measured = Math.max(peak[kind], background);
      const noiseDensity = 2 * heavyTailed(Math.log(measured / background), OTHER_PEAK_SCALE);
      return { residual: NaN, share: NaN, scale: NaN, measured, background, noiseDensity, isLowerBound };
    });
    this.#measured = this.#byStation.filter((station) => station !== undefined);
  }

  /** A station records the source on top of its background, so a peak that is hidden there is only an upper bound. */
  set(index: number, predicted: number, scale: number): void {
    const station = this.#byStation[index];
    if (station === undefined) return;
    const square = predicted * predicted + station.background * station.background;
    station.residual = Math.log((station.measured * station.measured) / square) / 2;
    station.share = (predicted * predicted) / square;
    station.scale = station.share * scale + (1 - station.share) * OTHER_PEAK_SCALE;
  }

  /** Fits the event term by reweighted least squares, and returns the logarithm of its prior. */
  fit(): number {
    let eventTerm = 0;
    for (let round = 0; round < 2; round += 1) {
      let sum = 0;
      let weights = this.#precision;
      for (const { residual, share, scale, isLowerBound } of this.#measured) {
        const stationTerm = residual - share * eventTerm;
        if (isLowerBound && stationTerm < 0) continue;
        const weight = (4 * share) / (3 * scale * scale + stationTerm * stationTerm);
        sum += weight * residual;
        weights += weight * share;
      }
      eventTerm = sum / weights;
    }
    this.eventTerm = eventTerm;
    return -(eventTerm * eventTerm * this.#precision) / 2;
  }

  ratio(index: number): number {
    const station = this.#byStation[index];
    if (station === undefined) return 1;
    const stationTerm = station.residual - station.share * this.eventTerm;
    return (
      heavyTailed(station.isLowerBound ? Math.max(0, stationTerm) : stationTerm, station.scale) / station.noiseDensity
    );
  }
}

export class Likelihood {
  readonly #observations: readonly Observation[];
  readonly #model: SourceModel;
  readonly #accelerations: Residuals;
  readonly #displacements: Residuals;
  readonly #predicted: Float64Array;
  readonly #timings: Float64Array;

  constructor(observations: readonly Observation[], model: SourceModel) {
    this.#observations = observations;
    this.#model = model;
    this.#accelerations = new Residuals(observations, 'acceleration');
    this.#displacements = new Residuals(observations, 'displacement');
    this.#predicted = new Float64Array(observations.length);
    this.#timings = new Float64Array(observations.length);
  }

  /** The accelerations of the last source, as a multiple of the usual ones. */
  get gain(): number {
    return Math.exp(this.#accelerations.eventTerm);
  }

  logRatio(source: Source): number {
    const field = new Wavefield(source, this.#model);
    const strength = this.#model.hasAmplitudes ? 0 : Math.exp(Math.LN10 * (source.magnitude - 7));
    // Hot path: array destructuring allocates, and one logarithm of a product replaces one for each station.
    let index = 0;
    let lateness = 1;
    let timed = 0;
    for (const station of this.#observations) {
      this.#predict(strength, field.at(station, station.untilS), station, index++);
      if (!(station.peakS > field.fastS)) continue;
      // A long rupture can peak at any time after its S wave has arrived.
      const dueS = Math.min(field.peakS, Math.max(field.slowS, station.peakS));
      lateness *= (1 + station.peakS - field.fastS) / (1 + dueS - field.fastS);
      timed += 1;
    }
    // The stations share the source and much of the path, so their times to the peak count as one observation.
    let product =
      timed === 0 ? 1 : heavyTailed(Math.log(lateness) / timed, PEAK_TIME_SIGMA) / heavyTailed(0, PEAK_TIME_SIGMA);
    let logs = this.#accelerations.fit() + this.#displacements.fit();
    const { gain } = this;
    index = 0;
    for (const station of this.#observations) {
      const triggers = triggerProbability(gain * (this.#predicted[index] ?? 0), station);
      const fits = this.#accelerations.ratio(index) * this.#displacements.ratio(index);
      const size = (1 - FAULT_PROBABILITY ** 2) * fits + FAULT_PROBABILITY ** 2;
      // Either the source caused the onsets, or the station missed it and they have another cause.
      product *=
        station.onsets.length === 0 && station.peak !== undefined
          ? size
          : triggers * (this.#timings[index] ?? 0) * size + 1 - triggers;
      index += 1;
      if (product < 1e200) continue;
      logs += Math.log(product);
      product = 1;
    }
    return logs + Math.log(product);
  }

  #predict(strength: number, field: Wavefield, station: Observation, index: number): void {
    const { hasAmplitudes, reachM, onsetErrorS } = this.#model;
    // Without amplitudes, a source of M7 just triggers stations at the reach, and fades with the square of the distance.
    const nominal = hasAmplitudes
      ? 0
      : TRIGGER_GAIN * station.background.acceleration * strength * (reachM / field.slantM) ** 2;
    const isReached = station.onsets.length > 0 || station.untilS > field.fastS + 1;
    this.#predicted[index] = hasAmplitudes ? field.acceleration : isReached ? nominal : 0;
    let timing = 1;
    for (const onset of station.onsets) {
      const seesFast = triggerProbability(hasAmplitudes ? field.fastAcceleration : nominal, station);
      timing *= 1 + onsetDensity(field, onset, seesFast, onsetErrorS) / onset.otherRate;
    }
    this.#timings[index] = timing - 1;
    if (station.peak === undefined) return;
    const scale = STATION_SIGMA * lengthOf(1, field.slantM / FITTED_M);
    this.#accelerations.set(index, field.acceleration, scale);
    this.#displacements.set(index, field.displacement, scale);
  }
}
