/** Folds the transitions of a backtest into one summary per earthquake alert. */
import type { Evidence, Severity } from '../../../core/alerts/alert.ts';
import { accumulateEvidence } from '../../../core/alerts/warned-area.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { assess, atPoint } from '../../../core/place-warning/assess.ts';
import { decide, DEFAULT_PREFERENCES, isOngoing, NOT_TOLD } from '../../../core/place-warning/decide.ts';
import { earthquakeOfTransition, type Earthquake } from '../../../core/place-warning/earthquake.ts';
import { EMPTY_HISTORY } from '../../../core/place-warning/history.ts';
import type { Origin } from '../../../core/seismology/arrival.ts';
import {
  expectedFootprints,
  shakingAt,
  type ShakingEstimate,
  type ShakingEvidence,
} from '../../../core/seismology/shaking.ts';
import { warningSeconds } from '../../../core/track-record/place-result.ts';
import type { BacktestTransition } from './describe-transition.ts';

export interface NamedPlace extends Position {
  readonly name: string;
}

export interface PlaceWarning extends NamedPlace {
  readonly distance_km: number | null;
  /** Expected intensity (MMI) by the final estimate. */
  readonly intensity: number | null;
  /** The highest intensity that any version expected. */
  readonly max_intensity: number | null;
  /** When the place was first warned; null if it was not warned before its shaking had ended. */
  readonly warned_at: string | null;
  /** By the catalogue origin, or else the final one, as is the distance. */
  readonly s_wave_at: string | null;
  /** From the warning to the S wave. Negative is too late. */
  readonly warning_s: number | null;
}

/** Times are ISO 8601. Values are final estimates, and null where there is none. */
export interface BacktestEarthquake {
  /** Origin time; the first onset if the earthquake was not located. */
  readonly time: string;
  readonly lat: number | null;
  readonly lon: number | null;
  readonly magnitude: number | null;
  readonly magnitude_range: NonNullable<ShakingEstimate['magnitude_range']> | null;
  readonly first_magnitude: number | null;
  /** The highest estimate, which sets the warned area. */
  readonly max_magnitude: number | null;
  /** The alert lost its magnitude later, so the values are those of the last version that had one. */
  readonly estimate_withdrawn: boolean;
  /** If false, the position is that of the shaking stations. */
  readonly located: boolean;
  readonly depth_km: number | null;
  readonly location_error_km: number | null;
  /** The matching `--origin`, and how far the final origin is from it. */
  readonly catalogue: { readonly time: string; readonly off_km: number | null; readonly off_s: number | null } | null;
  readonly warned_at: string;
  /** The stations whose triggers counted. An alert lists at most 64 of its `votes`. */
  readonly voters: readonly string[];
  readonly votes: number;
  readonly rule: string;
  readonly severity: Severity;
  readonly cancelled: boolean;
  readonly places: readonly PlaceWarning[];
}

type AlertVersions = [BacktestTransition, ...BacktestTransition[]];

/** An alert that is further from a catalogue origin is another earthquake. */
const SAME_EARTHQUAKE_US = 60e6;
/** Wide, because an estimate outside the network can be hundreds of kilometres off. */
const SAME_EARTHQUAKE_M = 1_000_000;

/** @param transitions of earthquake rules, in the order in which they were decided */
export function groupVersions(transitions: readonly BacktestTransition[]): readonly AlertVersions[] {
  const alerts: AlertVersions[] = [];
  const latest = new Map<string, AlertVersions>();
  for (const transition of transitions) {
    const key = `${transition.rule}|${transition.subject}`;
    if (transition.kind === 'raised') {
      const versions: AlertVersions = [transition];
      alerts.push(versions);
      latest.set(key, versions);
    } else latest.get(key)?.push(transition);
  }
  return alerts;
}

/** @param listed a catalogue's origins by the alert's index, for alerts that none of `origins` fits */
export function summariseEarthquakes(
  transitions: readonly BacktestTransition[],
  places: readonly NamedPlace[],
  origins: readonly Origin[],
  listed?: ReadonlyMap<number, Origin>,
): readonly BacktestEarthquake[] {
  const alerts = groupVersions(transitions);
  const pairs = alerts
    .flatMap((versions) =>
      origins.map((known) => ({ versions, known, offUs: Math.abs(timeUsOf(versions) - known.time_us) })),
    )
    .filter(({ versions, known, offUs }) => offUs <= SAME_EARTHQUAKE_US && isNear(versions, known))
    .sort((a, b) => a.offUs - b.offUs);
  const matched = new Map<AlertVersions, Origin>();
  for (const { versions, known } of pairs)
    if (!matched.has(versions) && ![...matched.values()].includes(known)) matched.set(versions, known);
  return alerts.map((versions, index) => summarise(versions, places, matched.get(versions) ?? listed?.get(index)));
}

const latestEstimateOf = (versions: AlertVersions): BacktestTransition =>
  versions.findLast(({ evidence }) => (evidence.origin ?? evidence.shaking) !== undefined) ?? versions[0];

const finalOf = (versions: AlertVersions): BacktestTransition =>
  versions.findLast(({ evidence }) => evidence.shaking?.magnitude !== undefined) ?? latestEstimateOf(versions);

const timeUsOf = (versions: AlertVersions): number =>
  finalOf(versions).evidence.origin?.time_us ?? Date.parse(versions[0].at) * 1000;

function positionOf(versions: AlertVersions) {
  const { evidence, position } = finalOf(versions);
  return evidence.origin ?? position ?? evidence.shaking?.anchor;
}

const isNear = (versions: AlertVersions, known: Origin): boolean =>
  distanceM(positionOf(versions) ?? known, known) <= SAME_EARTHQUAKE_M;

function summarise(versions: AlertVersions, places: readonly NamedPlace[], known?: Origin): BacktestEarthquake {
  const [first] = versions;
  const [final, latest] = [finalOf(versions), latestEstimateOf(versions)];
  const { origin, shaking } = final.evidence;
  const position = positionOf(versions);
  const voters = [...new Set(versions.flatMap(({ evidence }) => evidence.readings.map(({ device }) => device)))];
  const magnitudes = versions.flatMap(({ evidence }) => evidence.shaking?.magnitude ?? []);
  const published = asPublished(versions);
  return {
    time: isoTime(timeUsOf(versions)),
    lat: round(position?.lat, 4),
    lon: round(position?.lon, 4),
    magnitude: magnitudes.at(-1) ?? null,
    magnitude_range: shaking?.magnitude_range ?? null,
    first_magnitude: magnitudes[0] ?? null,
    max_magnitude: magnitudes.length === 0 ? null : Math.max(...magnitudes),
    estimate_withdrawn: final !== latest,
    located: origin !== undefined,
    depth_km: round(origin && origin.depth_m / 1000, 1),
    location_error_km: round(origin && origin.error_m / 1000, 1),
    catalogue:
      known === undefined
        ? null
        : {
            time: isoTime(known.time_us),
            off_km: round(origin && distanceM(origin, known) / 1000, 1),
            off_s: round(origin && (origin.time_us - known.time_us) / 1e6, 1),
          },
    warned_at: first.decided_at,
    voters,
    votes: Math.max(voters.length, final.evidence.measure ?? 0),
    rule: first.rule,
    severity: latest.severity,
    cancelled: versions.some(({ kind }) => kind === 'cancelled'),
    places: places.map((place) => warningAt(place, published, { origin: known ?? origin, shaking })),
  };
}

/** The versions as the alert log would have published them. */
export function asPublished(versions: AlertVersions): readonly Earthquake[] {
  let evidence: Evidence = { rule_version: 0, readings: [], warning_history: EMPTY_HISTORY };
  return versions.map((version) => {
    const [at_us, decided_us] = [Date.parse(version.at) * 1000, Date.parse(version.decided_at) * 1000];
    evidence = accumulateEvidence(version, evidence, decided_us);
    return earthquakeOfTransition({ ...version, alert_id: '', actor: 'detection', at_us, decided_us, evidence });
  });
}

function warningAt(place: NamedPlace, versions: readonly Earthquake[], final: ShakingEvidence): PlaceWarning {
  const { origin, shaking } = final;
  const { intensity, arrivalUs } = shakingAt(final, place) ?? {};
  const hasEstimate = shaking !== undefined && expectedFootprints(shaking).length > 0;
  const exposures = versions.map((version) => assess(version, atPoint(place)));
  const warnedMs = exposures.find((exposure) =>
    isOngoing(decide(exposure, NOT_TOLD, DEFAULT_PREFERENCES, exposure.earthquake.publishedMs)),
  )?.earthquake.publishedMs;
  const estimated = exposures.filter(({ earthquake }) => earthquake.shaking !== undefined);
  const isTimed = warnedMs !== undefined && arrivalUs !== undefined;
  return {
    ...place,
    distance_km: round(origin && distanceM(origin, place) / 1000, 1),
    intensity: hasEstimate ? roundIntensity(intensity) : null,
    // The warned area omits intensities below the warning level.
    max_intensity: roundIntensity(Math.max(0, ...estimated.flatMap((each) => [each.intensity, each.estimate ?? 0]))),
    warned_at: warnedMs === undefined ? null : isoTime(warnedMs * 1000),
    s_wave_at: arrivalUs === undefined ? null : isoTime(arrivalUs),
    warning_s: isTimed ? warningSeconds(warnedMs, arrivalUs / 1000) : null,
  };
}

/** Rounds down, so that a place stays in its intensity class. */
const roundIntensity = (intensity = 0): number | null => (intensity === 0 ? null : Math.floor(intensity * 10) / 10);

function round(value: number | undefined, digits: number): number | null {
  return value === undefined ? null : Number(value.toFixed(digits));
}

export function isoTime(unixUs: number): string {
  return new Date(unixUs / 1000).toISOString();
}
