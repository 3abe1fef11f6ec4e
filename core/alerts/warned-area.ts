/** Matches earthquakes to zones and areas by expected shaking, for stream filters, tokens and routes. */
import { z } from 'zod';
import type { Position } from '../geo/position.ts';
import type { ZoneOutline } from '../geo/zone-outline.ts';
import { EMPTY_HISTORY, extendHistory } from '../place-warning/history.ts';
import { MAX_INTENSITY, MIN_INTENSITY, MIN_WARNING_INTENSITY } from '../seismology/intensity.ts';
import {
  intensityAtDistance,
  maxIntensityInArea,
  warnedRadiusM,
  type ShakingFootprint,
  type ShakingEstimate,
} from '../seismology/shaking.ts';
import { extendWarnedArea } from '../seismology/estimate-shaking.ts';
import type { Evidence } from './alert.ts';

const INTENSITY_RANGE = `must be a Modified Mercalli intensity from ${MIN_WARNING_INTENSITY} (weak) to ${MAX_INTENSITY}, as a number`;

/** No warning is issued below intensity III, so a lower minimum is rejected. */
export const minIntensitySchema = z
  .number(INTENSITY_RANGE)
  .min(MIN_WARNING_INTENSITY, INTENSITY_RANGE)
  .max(MAX_INTENSITY, INTENSITY_RANGE);

export interface ZonedAlert {
  readonly zones: readonly string[];
  /** The transition's `evidence.shaking`. */
  readonly shaking?: ShakingEstimate | undefined;
}

/** `zone`: the alert lies in one of the zones. `warned`: only its shaking reaches them, which grants just the public view. */
export type ZoneMatch = 'zone' | 'warned';

export type WarnedZones = NonNullable<ShakingEstimate['warned_zones']>;

/** Cached lookup tables: one alert is matched against many filters and may warn thousands of zones. */
const indexes = new WeakMap<WarnedZones, ReadonlyMap<string, number>>();

function indexOf(warnedZones: WarnedZones): ReadonlyMap<string, number> {
  const known = indexes.get(warnedZones);
  if (known !== undefined) return known;
  const index = new Map(warnedZones.map(({ zone, intensity }) => [zone, intensity]));
  indexes.set(warnedZones, index);
  return index;
}

/** The highest intensity that any version of the alert predicted anywhere. */
export const peakWarnedIntensity = ({ warned }: ShakingEstimate): number => maxIntensityInArea(warned, () => 0);

/** The highest intensity that any version of the alert predicted in these zones; intensity I if none is warned. */
export function warnedIntensityInZones(
  { warned_zones: warnedZones }: ShakingEstimate,
  zones: Iterable<string>,
): number {
  if (warnedZones === undefined) return MIN_INTENSITY;
  const index = indexOf(warnedZones);
  let highest = MIN_INTENSITY;
  for (const zone of zones) highest = Math.max(highest, index.get(zone) ?? MIN_INTENSITY);
  return highest;
}

/**
 * How an alert affects these zones; undefined if it does not.
 *
 * @param minIntensity required in the zones, even if the earthquake lies in one. Ignored for alerts without `shaking`.
 */
export function matchAlertToZones(
  zones: ReadonlySet<string> | readonly string[],
  { zones: alertZones, shaking }: ZonedAlert,
  minIntensity?: number,
): ZoneMatch | undefined {
  const isInside = alertZones.some((zone) => ('has' in zones ? zones.has(zone) : zones.includes(zone)));
  if (shaking === undefined) return isInside ? 'zone' : undefined;
  if (isInside && minIntensity === undefined) return 'zone';
  // The worker had no zone shapes: assume the worst rather than withhold a warning.
  const isUnknown = isInside && shaking.warned_zones === undefined;
  const intensity = isUnknown ? peakWarnedIntensity(shaking) : warnedIntensityInZones(shaking, zones);
  if (intensity < (minIntensity ?? MIN_WARNING_INTENSITY)) return undefined;
  return isInside ? 'zone' : 'warned';
}

/** The evidence as a zone-limited recipient sees it: no other zone is listed as warned. */
export function restrictEvidenceToZones<T extends Pick<Evidence, 'shaking'>>(
  evidence: T,
  ownZones: Iterable<string>,
): T {
  const { shaking } = evidence;
  if (shaking?.warned_zones === undefined) return evidence;
  const index = indexOf(shaking.warned_zones);
  const own = [...ownZones].sort().flatMap((zone) => {
    const intensity = index.get(zone);
    return intensity === undefined ? [] : [{ zone, intensity }];
  });
  return { ...evidence, shaking: { ...shaking, warned_zones: own } };
}

/** Merges lists of warned zones, keeping each zone's highest intensity. Sorted strongest first. */
export function mergeWarnedZones(lists: readonly WarnedZones[]): WarnedZones {
  const highest = new Map<string, WarnedZones[number]>();
  for (const list of lists) {
    for (const entry of list) {
      if (entry.intensity > (highest.get(entry.zone)?.intensity ?? 0)) highest.set(entry.zone, entry);
    }
  }
  return [...highest.values()].sort((a, b) => b.intensity - a.intensity || (a.zone < b.zone ? -1 : 1));
}

/**
 * Ensures that the warned area never shrinks during an alert, even if a zone is redrawn, or a worker that takes over
 * has no zones loaded yet or computes a lower estimate.
 */
export function retainWarnedArea(evidence: Evidence, before: Evidence | undefined): Evidence {
  const earlier = before?.shaking;
  if (earlier === undefined) return evidence;
  const shaking = evidence.shaking ?? earlier;
  const zones = earlier.warned_zones && mergeWarnedZones([earlier.warned_zones, shaking.warned_zones ?? []]);
  return {
    ...evidence,
    shaking: {
      ...shaking,
      warned: extendWarnedArea(shaking.warned, earlier.warned),
      ...(earlier.anchor && { anchor: earlier.anchor }),
      ...(zones && { warned_zones: zones }),
    },
  };
}

/**
 * The evidence of an alert's next version: with the warned area retained and, for an earthquake, its history extended.
 * An earthquake that has no `shaking` yet is marked by an empty `warning_history`.
 *
 * @param atUs when the version is published
 * @param replaces the cancelled alert that this version raises again
 */
export function accumulateEvidence(
  {
    evidence: given,
    position,
    kind,
  }: { readonly evidence: Evidence; readonly position: Position | null; readonly kind?: string },
  before: Evidence | undefined,
  atUs: number,
  replaces?: string,
): Evidence {
  const evidence = retainWarnedArea(given, before);
  // Release 0.4.0 keeps no history. One that began with the alert's end would say that nobody was warned in time.
  const isEnd = kind === 'cleared' || kind === 'cancelled';
  if (isEnd && before?.shaking !== undefined && before.warning_history === undefined) return evidence;
  const history = before?.warning_history ?? evidence.warning_history ?? (evidence.shaking && EMPTY_HISTORY);
  if (history === undefined) return evidence;
  const extended = extendHistory(history, evidence, position, atUs);
  const silentUs = given.warning_history?.silent_us;
  const facts = { ...(replaces && { replaces }), ...(silentUs !== undefined && { silent_us: silentUs }) };
  return { ...evidence, warning_history: { ...extended, ...facts } };
}

/** The zones in which a footprint predicts intensity III or more. */
export function zonesReachedBy(
  footprint: ShakingFootprint,
  zones: Iterable<readonly [id: string, outline: ZoneOutline]>,
): WarnedZones {
  const radiusM = warnedRadiusM(footprint);
  if (radiusM === undefined) return [];
  const reached: WarnedZones = [];
  for (const [zone, outline] of zones) {
    const intensity = intensityAtDistance(footprint.rings, outline.distanceM(footprint, radiusM));
    // Rounded down, so that no zone is moved into the next class.
    if (intensity >= MIN_WARNING_INTENSITY) reached.push({ zone, intensity: Math.floor(intensity * 10) / 10 });
  }
  return reached;
}

/** Cache of footprints sorted largest first, so that most filters match on the first one. */
const bySize = new WeakMap<readonly ShakingFootprint[], readonly ShakingFootprint[]>();

/**
 * Whether any version of the alert predicted this intensity in an area.
 * @param distanceToM distance from a footprint's centre to the area
 */
export function predictsIntensityInArea(
  { warned }: ShakingEstimate,
  intensity: number,
  distanceToM: (centre: Position) => number,
): boolean {
  let footprints = bySize.get(warned);
  if (footprints === undefined) {
    footprints = warned.toSorted((a, b) => (warnedRadiusM(b) ?? 0) - (warnedRadiusM(a) ?? 0));
    bySize.set(warned, footprints);
  }
  return footprints.some((footprint) => intensityAtDistance(footprint.rings, distanceToM(footprint)) >= intensity);
}
