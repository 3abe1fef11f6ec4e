/** What the public page says about a place after an earthquake. Its figures are those of the report. */
import { distanceM, type Position } from '../geo/position.ts';
import type { LocalEarthquake } from '../place-warning/briefing.ts';
import { intensityClass, intensityProfileOf } from '../seismology/intensity.ts';
import { ruptureLengthM } from '../seismology/source.ts';
import type { OfficialEarthquake } from './entry.ts';
import { comparePlace, originOfOfficial } from './place-result.ts';

/** What has become known since the alert. */
export interface Findings {
  readonly official?: OfficialEarthquake | undefined;
  /** Intensity classes at named places. */
  readonly measured?: readonly (Position & { readonly intensity: number; readonly lower_bound: boolean })[] | undefined;
}

export interface PlaceSummary {
  /** Undefined if the shaking is unknown. */
  readonly level: number | undefined;
  readonly basis: 'estimated' | 'measured' | 'measuredAtLeast';
  /** The level is the highest estimate so far, and further ones are expected. */
  readonly isProvisional: boolean;
  /** From the first warning to the S wave; negative if the wave came first. Undefined while it is provisional. */
  readonly warningS: number | undefined;
}

/** A named place's measurement also stands for a resident this close to it. */
const IN_PLACE_M = 6000;

export function summarisePlace(local: LocalEarthquake, position: Position, findings: Findings = {}): PlaceSummary {
  const estimated = estimateAt(local, position, findings.official);
  const [nearest] = (findings.measured ?? [])
    .filter((each) => distanceM(each, position) <= IN_PLACE_M)
    .sort((a, b) => distanceM(a, position) - distanceM(b, position));
  if (nearest === undefined || (nearest.lower_bound && nearest.intensity < (estimated.level ?? 0))) return estimated;
  const basis = nearest.lower_bound ? 'measuredAtLeast' : 'measured';
  return { ...estimated, level: nearest.intensity, basis, isProvisional: false };
}

/**
 * Keeps the network's own class within what the official earthquake can cause. A catalogue gives only the epicentre, and
 * a long rupture may have run towards the place.
 */
export function limitByOfficial(own: number | undefined, official: OfficialEarthquake, position: Position): number {
  const profile = intensityProfileOf(official.magnitude, official.depth_m);
  const awayM = distanceM(official, position);
  const highest = profile(Math.max(0, awayM - ruptureLengthM(official.magnitude)));
  return intensityClass(Math.min(highest, Math.max(profile(awayM), own ?? 0)));
}

function estimateAt(
  { summaryLevel, isFinal, exposure: { earthquake } }: LocalEarthquake,
  position: Position,
  listed: OfficialEarthquake | undefined,
): PlaceSummary {
  const official = listed && { origin: originOfOfficial(listed), magnitude: listed.magnitude };
  const { warning_s: warningS } = comparePlace({ earthquake, official }, { name: '', position });
  const isProvisional = official === undefined && !isFinal;
  return {
    level: listed === undefined ? summaryLevel : limitByOfficial(summaryLevel, listed, position),
    basis: 'estimated',
    isProvisional,
    warningS: isProvisional || warningS === null ? undefined : warningS,
  };
}
