/** The posterior of an event's source: the prior below, times the likelihood of what the stations observed. */
import { fittedDepthM } from './attenuation.ts';
import { Likelihood, type Observation, type SourceModel } from './likelihood.ts';
import type { Point } from './mixture.ts';
import { samplePosterior, type Evaluation, type SamplerOptions } from './sample-posterior.ts';
import { fastTravelS, lengthOf, ruptureLengthM, slowTravelS, type Source } from './source.ts';

const MAGNITUDES = { min: 3, max: 8.5 };
/**
 * Earthquakes become ten times rarer with each unit of magnitude (Gutenberg and Richter 1944), a slope of 1. The prior is
 * flatter, because underrating a large one costs more. The value was chosen on recordings, with each region left out.
 */
const B_VALUE = 0.75;
/** Earthquakes above M4 per second and square metre in an active region: about 300 a year in a million km². */
const RATE_ABOVE_M4 = 1e-17;
/** In the first minutes, earthquakes near another are this many times more frequent (Reasenberg and Jones 1989, for M5). */
export const AFTERSHOCKS = { withinM: 60_000, gain: 1e4 };
/** One in ten lies deeper than the rule's depths, in a subducting plate. */
const DEEP = { share: 0.1, maxM: 150_000 };
/** Ruptures are up to this many times longer or shorter than usual: two standard deviations (Wells and Coppersmith 1994). */
const LENGTH_SPREAD = 2.1;
/** The sampling error aimed at. Magnitudes are published in tenths, and the warned area keeps the highest. */
const MAGNITUDE_TOLERANCE = 0.04;
/** The axes of `sourceAt`. Azimuth and strike are angles, and the magnitude wraps around. */
const IS_CIRCULAR = [false, true, false, false, true, true, false, false];
/** Distances from the centre are spaced evenly in the logarithm of this many units, plus one. */
const DISTANCE_UNITS = 63;
const LOG_DISTANCES = Math.log(DISTANCE_UNITS + 1);
const LOG_LENGTH_SPREAD = Math.log(LENGTH_SPREAD);

export interface Inference {
  /** Equally probable sources by rising magnitude, and their coordinates for the sampler. */
  readonly sources: readonly Source[];
  readonly points: readonly Point[];
  /** The one that fits best. */
  readonly best: Source;
  /** Its accelerations, as a multiple of the usual ones. */
  readonly gain: number;
  /** Logarithm of the odds that there is a source, as opposed to none. */
  readonly logOdds: number;
}

/** @param observations with a station at (0, 0) whose onset at time 0 belongs to the event */
export function inferSource(
  observations: readonly Observation[],
  model: SourceModel,
  options: SamplerOptions = {},
): Inference {
  const depthsM = depthQuantilesM(model);
  const likelihood = new Likelihood(observations, model);
  const evaluate = (point: Point): Evaluation => {
    const { source, logPrior } = sourceAt(point, model, depthsM);
    return { logDensity: logPrior + likelihood.logRatio(source), value: source.magnitude };
  };
  const density = { isCircular: IS_CIRCULAR, tolerance: MAGNITUDE_TOLERANCE, evaluate };
  const { points, mode, logIntegral } = samplePosterior(density, options);
  const sources = points.map((point) => sourceAt(point, model, depthsM).source);
  const best = sourceAt(mode, model, depthsM).source;
  likelihood.logRatio(best);
  return { sources, points, best, gain: likelihood.gain, logOdds: logIntegral };
}

/** A single depth is a fixed one. Among several, an earthquake may also be half as deep as the shallowest. */
function depthQuantilesM({ depths_m: given, isEarth }: SourceModel): readonly number[] {
  const sorted = given.toSorted((a, b) => a - b);
  return isEarth && sorted.length > 1 ? [(sorted[0] ?? 0) / 2, ...sorted] : sorted;
}

/**
 * Maps the unit cube to sources. Distances are spaced logarithmically, and times follow the onset at the centre, so that
 * few sources are hopeless; `logPrior` corrects for both. The other coordinates are quantiles of their priors.
 */
function sourceAt(point: Point, model: SourceModel, depthsM: readonly number[]) {
  // Hot path: an array pattern would run an iterator.
  const { 0: distance = 0, 1: azimuth = 0, 2: depth = 0, 3: time = 0 } = point;
  const { 4: size = 0, 5: strike = 0, 6: length = 0, 7: behind = 0 } = point;
  const unitM = model.reachM / DISTANCE_UNITS;
  const awayM = unitM * Math.expm1(LOG_DISTANCES * distance);
  const areaM2 = 2 * Math.PI * awayM * (awayM + unitM) * LOG_DISTANCES;
  const depthM = depthAt(depth, depthsM, model);
  // A source that moves away grows, so that it shakes the centre about as much.
  const range = MAGNITUDES.max - MAGNITUDES.min;
  const grown = size + (0.7 / range) * Math.log(1 + lengthOf(awayM, fittedDepthM(depthM)) / 10_000);
  const magnitude = MAGNITUDES.min + range * (grown - Math.floor(grown));
  const rate = RATE_ABOVE_M4 * B_VALUE * Math.LN10 * Math.exp(Math.LN10 * B_VALUE * (4 - magnitude)) * range;
  // Half of the cube has the onset at the P wave, and half has it later, up to the S wave.
  const fastS = fastTravelS(model, depthM, awayM);
  const marginS = 3 * model.onsetErrorS;
  const spanS = time < 0.5 ? 2 * marginS : slowTravelS(model, depthM, awayM) - fastS + 2 * marginS;
  const lengthM = model.hasAmplitudes ? ruptureLengthM(magnitude) * Math.exp(LOG_LENGTH_SPREAD * (2 * length - 1)) : 0;
  // Most large ruptures run mainly one way (McGuire et al. 2002).
  const behindM = (lengthM * behind * behind) / 2;
  const source: Source = {
    x: awayM * Math.sin(2 * Math.PI * azimuth),
    y: awayM * Math.cos(2 * Math.PI * azimuth),
    depthM,
    timeS: -fastS - marginS - (2 * time - 1) * spanS,
    magnitude,
    east: Math.sin(2 * Math.PI * strike),
    north: Math.cos(2 * Math.PI * strike),
    aheadM: lengthM - behindM,
    behindM,
  };
  const gain = isAftershock(source, awayM, model) ? AFTERSHOCKS.gain : 1;
  return { source, logPrior: Math.log(gain * rate * areaM2 * 2 * spanS) };
}

/** @param fromStationM the source's distance from the station at the centre */
function isAftershock(source: Source, fromStationM: number, { mainshock, fast_m_s: fastMS }: SourceModel): boolean {
  // A source that began before the mainshock's waves had crossed the area would only be that earthquake again.
  if (mainshock === undefined || source.timeS <= mainshock.timeS + AFTERSHOCKS.withinM / fastMS) return false;
  const radiusM = AFTERSHOCKS.withinM - source.depthM;
  // Passing waves also trigger earthquakes far from their own source.
  if (mainshock.isInCoda && fromStationM <= radiusM) return true;
  return lengthOf(source.x - mainshock.x, source.y - mainshock.y) <= radiusM;
}

function depthAt(quantile: number, depthsM: readonly number[], { isEarth }: SourceModel): number {
  const deepestM = depthsM.at(-1) ?? 0;
  const usual = isEarth && depthsM.length > 1 && deepestM < DEEP.maxM ? 1 - DEEP.share : 1;
  if (quantile > usual) return deepestM + ((quantile - usual) / DEEP.share) * (DEEP.maxM - deepestM);
  const rank = (quantile / usual) * (depthsM.length - 1);
  const below = depthsM[Math.floor(rank)] ?? 0;
  return below + (rank - Math.floor(rank)) * ((depthsM[Math.ceil(rank)] ?? below) - below);
}
