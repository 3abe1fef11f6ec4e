/** Turns what stations have reported, and the silence of the others, into the posterior of a source. */
import { isEarthquakeRule } from '../../alerts/is-earthquake.ts';
import { LocalPlaneProjection } from '../../geo/local-plane.ts';
import { distanceM, type Position } from '../../geo/position.ts';
import { inferSource } from '../../seismology/infer-source.ts';
import type { Observation, Onset, SourceModel } from '../../seismology/likelihood.ts';
import { zeroPeakMotion, type MotionReport, type PeakGroundMotion } from '../../seismology/motion.ts';
import { quantileOf } from '../../seismology/predict-shaking.ts';
import { grownUntil, lengthOf, slowTravelS, type Posterior, type Source } from '../../seismology/source.ts';
import { Wavefield } from '../../seismology/wavefield.ts';
import type { QuorumRule } from '../rules/rule.ts';
import type { EventOrigin } from './quorum-event.ts';
import { IndependentVoteCounter, type OnlineStation, type StationNetwork, type Trigger } from './trigger.ts';

/** What one station says about an event. Times are Unix microseconds by its clock. */
export interface StationRecord extends Omit<OnlineStation, 'heardUntilUs'> {
  readonly onsets: readonly (Omit<Onset, 'timeS'> & { readonly timeUs: number })[];
  readonly motion?:
    | (Pick<MotionReport, 'untilUs' | 'peak' | 'background' | 'isLowerBound'> & {
        readonly peakUs?: number | undefined;
      })
    | undefined;
}

export interface Location {
  readonly posterior: Posterior;
  readonly origin: EventOrigin;
  /** The posterior with the magnitudes reached so far, and their median. Meaningless unless stations have measured motion. */
  readonly soFar: Posterior;
  readonly magnitude: number;
  readonly magnitudeRange: { readonly low: number; readonly high: number };
  /** The source that fits best, in the coordinates of the posterior. */
  readonly best: Source;
  /** Logarithm of the odds that there is a source at all. */
  readonly logOdds: number;
}

/** Triggers per second at a station at rest, from doors, traffic and machines: about ten a day. */
const NOISE_RATE = 1e-4;
/** The same in the coda of an earthquake, where small aftershocks and scattered waves trigger it. */
const CODA_RATE = 0.01;
/** Standard deviation of a phase pick at a noisy site, in seconds. */
const PICK_ERROR_S = 0.4;
/** An earthquake is sought at least this far from the stations, whatever the rule's `within_m`. */
const EARTHQUAKE_REACH_M = 300_000;
/** Peak noise of a good MEMS sensor, in m/s² and m. The shipped trigger ignores anything quieter. */
const MIN_BACKGROUND = { acceleration: 0.003, displacement: 1e-5 };
/** More silent stations, and more stored sources, cost time and change little. */
const SAMPLE_SIZE = 24;
const EARLIEST = 10;

export function sourceModelOf(rule: QuorumRule, hasAmplitudes: boolean): SourceModel {
  if (rule.wave === undefined) throw new Error(`${rule.id} has no wave`);
  return {
    fast_m_s: rule.wave.fast_m_s,
    slow_m_s: rule.wave.slow_m_s,
    depths_m: rule.wave.depths_m,
    isEarth: isEarthquakeRule(rule),
    onsetErrorS: Math.hypot(PICK_ERROR_S, rule.clock_uncertainty_s),
    reachM: hasAmplitudes ? Math.max(rule.within_m, EARTHQUAKE_REACH_M) : rule.within_m,
    hasAmplitudes,
  };
}

export function onsetOf({
  onsetUs,
  isEmergent,
  isInCoda,
}: Pick<Trigger, 'onsetUs' | 'isEmergent' | 'isInCoda'>): StationRecord['onsets'][number] {
  const kind = isEmergent ? 'emergent' : isInCoda ? 'later' : 'first';
  return { timeUs: onsetUs, kind, otherRate: kind === 'first' ? NOISE_RATE : CODA_RATE };
}

/** The earliest stations decide the hypocentre. As many of the later ones, evenly chosen, show the size and the fault. */
export function representativeRecords<T>(byOnset: readonly T[]): T[] {
  const stride = Math.ceil((byOnset.length - EARLIEST) / EARLIEST);
  return byOnset.filter((_, index) => index < EARLIEST || (index - EARLIEST) % stride === stride - 1);
}

interface LocateOptions {
  /** Stations that are not silent, although they may have no record. */
  readonly heard?: ReadonlySet<string>;
  /** The posterior of nearly the same records. */
  readonly earlier?: Posterior | undefined;
  readonly mainshock?: Posterior['mainshock'];
  /** From 0 to 1, the default, which is for a single new earthquake. Less effort takes less time, and is less exact. */
  readonly effort?: number | undefined;
}

/** No stored rule has a `samplerSeed`. The benchmark of the sampling error sets it. */
export type SeededRule = QuorumRule & { readonly samplerSeed?: number };

/**
 * @param anchor an onset that belongs to the event
 * @param records of independent stations
 */
export function locate(
  rule: SeededRule,
  anchor: Pick<Trigger, 'position' | 'onsetUs'>,
  records: readonly StationRecord[],
  network: StationNetwork,
  { heard, earlier, mainshock, effort }: LocateOptions,
): Location {
  const plane = new LocalPlaneProjection(anchor.position);
  const secondsOf = (timeUs: number): number => (timeUs - anchor.onsetUs) / 1e6;
  const motions = records.flatMap(({ motion }) => motion ?? []);
  const model = {
    ...sourceModelOf(rule, motions.length > 0),
    mainshock: mainshock && {
      ...plane.toPoint(mainshock.position),
      timeS: secondsOf(mainshock.timeUs),
      isInCoda: mainshock.isInCoda,
    },
  };
  const observe = (
    { position, onsets, motion }: StationRecord,
    untilUs: number,
    background: PeakGroundMotion,
  ): Observation => {
    const { x, y } = plane.toPoint(position);
    return {
      x,
      y,
      untilS: secondsOf(untilUs),
      peak: motion && { ...motion.peak },
      isLowerBound: motion?.isLowerBound,
      peakS: motion?.isLowerBound ? NaN : secondsOf(motion?.peakUs ?? NaN),
      background: {
        acceleration: Math.max(MIN_BACKGROUND.acceleration, background.acceleration),
        displacement: Math.max(MIN_BACKGROUND.displacement, background.displacement),
      },
      onsets: onsets.map(({ timeUs, kind, otherRate }) => ({ timeS: secondsOf(timeUs), kind, otherRate })),
    };
  };
  const atRest = {
    ...zeroPeakMotion(),
    acceleration: quantileOf(motions, 0.5, (one) => one.background.acceleration) || 0,
  };
  const observations = [
    ...records.map((one) =>
      observe(one, one.motion?.untilUs ?? one.onsets.at(-1)?.timeUs ?? 0, one.motion?.background ?? atRest),
    ),
    // A station that is moving anyway could only show a source that is stronger still.
    ...silentStations(anchor.position, records, network, model.reachM, heard).map((one) =>
      observe({ ...one, onsets: [] }, one.heardUntilUs, network.moving?.get(one.device)?.peak ?? atRest),
    ),
  ];
  const start = earlier?.timeUs === anchor.onsetUs ? earlier.points : undefined;
  const { sources, points, best, gain, logOdds } = inferSource(observations, model, {
    earlier: start,
    effort,
    seed: rule.samplerSeed,
  });
  // The sources are sorted by magnitude, so the middle of each stratum represents it.
  const stride = sources.length / SAMPLE_SIZE;
  const sample = <T>(all: readonly T[]): T[] => all.filter((_, index) => index % stride === stride / 2 - 1);
  const posterior = {
    centre: anchor.position,
    timeUs: anchor.onsetUs,
    sources: sample(sources),
    points: sample(points),
    gain,
    mainshock,
  };
  const untilS = secondsOf(Math.max(...motions.map(({ untilUs }) => untilUs)));
  const growthS = peakGrowthS(observations, new Wavefield(best, model));
  const grown = sources.map((one) => grownUntil(one, model, untilS, growthS));
  const magnitude = quantileOf(grown, 0.5, (one) => one.magnitude);
  // The magnitudes reached so far are capped, so their upper end would make the range look narrow.
  const magnitudeRange = {
    low: quantileOf(grown, 0.1, (one) => one.magnitude),
    high: quantileOf(sources, 0.9, (one) => one.magnitude),
  };
  const soFar = { ...posterior, sources: sample(grown) };
  const origin = originOf({ ...posterior, sources }, model);
  return { posterior, origin, soFar, magnitude, magnitudeRange, best, logOdds };
}

/** The time from the arrival of a wave to its peak. The upper quartile, because near stations see only the start of a long rupture. */
function peakGrowthS(observations: readonly Observation[], field: Wavefield): number {
  const timed = observations.filter(({ peakS }) => !Number.isNaN(peakS));
  if (timed.length === 0) return Infinity;
  return quantileOf(timed, 0.75, (station) => {
    const { fastS, slowS } = field.at(station, station.untilS);
    return Math.max(0, station.peakS - (station.peakS > slowS ? slowS : fastS));
  });
}

/** The nearest silent stations, at most one per site and owner. */
function silentStations(
  around: Position,
  records: readonly StationRecord[],
  network: StationNetwork,
  reachM: number,
  heard: ReadonlySet<string> | undefined,
): readonly OnlineStation[] {
  const votes = new IndependentVoteCounter();
  for (const record of records) votes.add(record);
  const byDistance = [...network.onlineStations(around, reachM)]
    .filter(({ device }) => heard?.has(device) !== true)
    .map((station) => ({ station, awayM: distanceM(around, station.position) }))
    .sort((a, b) => a.awayM - b.awayM);
  const silent: OnlineStation[] = [];
  for (const { station } of byDistance) if (votes.add(station) && silent.push(station) === SAMPLE_SIZE / 2) break;
  return silent;
}

/**
 * The median epicentre, and the radius that contains three quarters of the posterior. Countdowns follow from the origin,
 * so its time is the one that puts the slow wave at the anchor earlier than nine in ten sources do.
 */
export function originOf({ centre, timeUs, sources }: Posterior, model: SourceModel): EventOrigin {
  const median = (key: keyof Source): number => quantileOf(sources, 0.5, (one) => one[key]);
  const [x, y, depthM] = [median('x'), median('y'), median('depthM')];
  const arrivalS = quantileOf(
    sources,
    0.1,
    (one) => one.timeS + slowTravelS(model, one.depthM, lengthOf(one.x, one.y)),
  );
  return {
    position: new LocalPlaneProjection(centre).toPosition({ x, y }),
    timeUs: Math.round(timeUs + (arrivalS - Math.hypot(x, y, depthM) / model.slow_m_s) * 1e6),
    depthM,
    errorM: quantileOf(sources, 0.75, (one) => lengthOf(one.x - x, one.y - y)),
  };
}
