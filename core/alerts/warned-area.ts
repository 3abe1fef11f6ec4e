/** Whom an earthquake concerns by its expected shaking. Shared by stream filters, tokens and notification routes. */
import { z } from 'zod';
import type { Position } from '../geo/position.ts';
import { MAX_INTENSITY, MIN_INTENSITY, WARNING_INTENSITY } from '../seismology/intensity.ts';
import { intensityAtDistance, intensityBy, type Footprint, type Shaking } from '../seismology/shaking.ts';
import { extendWarned } from '../seismology/warned-area.ts';
import type { Evidence } from './alert.ts';

const INTENSITY_RANGE = `must be a Modified Mercalli intensity from ${WARNING_INTENSITY} (weak) to ${MAX_INTENSITY}, as a number`;

/** Nobody is warned below III, so a lower minimum would promise what it cannot deliver. */
export const minIntensitySchema = z
  .number(INTENSITY_RANGE)
  .min(WARNING_INTENSITY, INTENSITY_RANGE)
  .max(MAX_INTENSITY, INTENSITY_RANGE);

export interface ZonedAlert {
  readonly zones: readonly string[];
  /** `evidence.shaking`. */
  readonly shaking?: Shaking | undefined;
}

/** `zone`: the alert lies in one of the zones. `warned`: only its shaking reaches them, which grants just the public view. */
export type ZoneMatch = 'zone' | 'warned';

export type WarnedZones = NonNullable<Shaking['warned_zones']>;

/** One alert is matched against many filters, and may warn thousands of zones. */
const indexes = new WeakMap<WarnedZones, ReadonlyMap<string, number>>();

function indexOf(warnedZones: WarnedZones): ReadonlyMap<string, number> {
  const known = indexes.get(warnedZones);
  if (known !== undefined) return known;
  const index = new Map(warnedZones.map(({ zone, intensity }) => [zone, intensity]));
  indexes.set(warnedZones, index);
  return index;
}

/** The highest intensity that any version expected anywhere. */
export const peakWarnedIntensity = ({ warned }: Shaking): number => intensityBy(warned, () => 0);

/** The highest intensity that any version expected in these zones; I if none of them is warned. */
export function warnedIntensityInZones({ warned_zones: warnedZones }: Shaking, zones: Iterable<string>): number {
  if (warnedZones === undefined) return MIN_INTENSITY;
  const index = indexOf(warnedZones);
  let highest = MIN_INTENSITY;
  for (const zone of zones) highest = Math.max(highest, index.get(zone) ?? MIN_INTENSITY);
  return highest;
}

/**
 * How an alert concerns these zones; undefined if it does not.
 *
 * @param minIntensity required in the zones, even if the earthquake lies in one. Alerts without `shaking` ignore it.
 */
export function matchZones(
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
  if (intensity < (minIntensity ?? WARNING_INTENSITY)) return undefined;
  return isInside ? 'zone' : 'warned';
}

/** The evidence as a zone-limited recipient sees it: no other zone is listed as warned. */
export function limitWarnedZones<T extends Pick<Evidence, 'shaking'>>(evidence: T, ownZones: Iterable<string>): T {
  const { shaking } = evidence;
  if (shaking?.warned_zones === undefined) return evidence;
  const index = indexOf(shaking.warned_zones);
  const own = [...ownZones].sort().flatMap((zone) => {
    const intensity = index.get(zone);
    return intensity === undefined ? [] : [{ zone, intensity }];
  });
  return { ...evidence, shaking: { ...shaking, warned_zones: own } };
}

/** Every zone of the lists with its highest intensity; the strongest first. */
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
 * What was warned stays warned to the alert's end, even if a zone is redrawn, or a worker that takes over has not loaded
 * the zones yet or estimates less than the one before it had published.
 */
export function retainWarned(evidence: Evidence, before: Evidence | undefined): Evidence {
  const earlier = before?.shaking;
  if (earlier === undefined) return evidence;
  const shaking = evidence.shaking ?? earlier;
  const zones = earlier.warned_zones && mergeWarnedZones([earlier.warned_zones, shaking.warned_zones ?? []]);
  return {
    ...evidence,
    shaking: {
      ...shaking,
      warned: extendWarned(shaking.warned, earlier.warned),
      ...(earlier.anchor && { anchor: earlier.anchor }),
      ...(zones && { warned_zones: zones }),
    },
  };
}

/** How far from its centre a footprint expects intensity III; undefined if it does nowhere. */
export function warnedRadiusM({ rings }: Footprint): number | undefined {
  const index = rings.findLastIndex(({ intensity }) => intensity >= WARNING_INTENSITY);
  const [inner, outer] = [rings[index], rings[index + 1]];
  // Without a ring of exactly III, interpolation crosses it before the next ring.
  return inner === undefined || inner.intensity === WARNING_INTENSITY ? inner?.radius_m : (outer ?? inner).radius_m;
}

/** Largest first: for most filters the first footprint then decides. */
const bySize = new WeakMap<readonly Footprint[], readonly Footprint[]>();

/** Whether any version expected this intensity in an area. @param distanceToM as for `intensityBy` */
export function warnsOf({ warned }: Shaking, intensity: number, distanceToM: (centre: Position) => number): boolean {
  let footprints = bySize.get(warned);
  if (footprints === undefined) {
    footprints = warned.toSorted((a, b) => (warnedRadiusM(b) ?? 0) - (warnedRadiusM(a) ?? 0));
    bySize.set(warned, footprints);
  }
  return footprints.some((footprint) => intensityAtDistance(footprint.rings, distanceToM(footprint)) >= intensity);
}
