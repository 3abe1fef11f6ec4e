import { z } from 'zod';
import { boxContains, boxesAround, distanceToBoxM, splitAtAntimeridian, type Box } from '../geo/box.ts';
import { distanceM, type Position } from '../geo/position.ts';
import { WARNING_INTENSITY } from '../seismology/intensity.ts';
import { capStatusSchema, severitySchema, type CapStatus, type Severity } from './alert.ts';
import { matchZones, minIntensitySchema, peakWarnedIntensity, warnsOf, type ZonedAlert } from './warned-area.ts';

const MOST_ZONES = 50;
const MOST_FILTERS = 20;
const LONGEST_ZONE_ID = 64;

const RULE_KINDS = ['threshold', 'rate', 'deviation', 'absence', 'geofence', 'quorum'] as const;

const lat = z.number().min(-90).max(90);
const lon = z.number().min(-180).max(180);

/**
 * All given fields must match. An earthquake matches `zones`, `bbox` and `near` by its location, and also wherever intensity
 * III or more is expected.
 */
const alertFilterSchema = z
  .strictObject({
    /** In one of them. */
    zones: z.array(z.string().min(1).max(LONGEST_ZONE_ID)).min(1).max(MOST_ZONES).optional(),
    /** West, south, east, north (RFC 7946): degrees. West of 180 and east of -180 it goes across the antimeridian. */
    bbox: z
      .tuple([lon, lat, lon, lat])
      .refine(([, south, , north]) => south <= north, 'south must not be above north')
      .optional(),
    /** A circle, great-circle metres. */
    near: z.strictObject({ lat, lon, radius_m: z.number().positive().max(20_100_000) }).optional(),
    /** `Unknown` counts as the least. */
    min_severity: severitySchema.optional(),
    /** Expected in the filter's area, else in the token's zones, else anywhere. Alerts without an estimate ignore it. */
    min_intensity: minIntensitySchema.optional(),
    /** Of the rule. */
    kinds: z.array(z.enum(RULE_KINDS)).min(1).max(RULE_KINDS.length).optional(),
    /** Exercises and tests have to be asked for. */
    status: z.array(capStatusSchema).min(1).max(3).default(['Actual']),
  })
  .refine(({ bbox, near }) => bbox === undefined || near === undefined, 'a box or a circle, not both')
  .refine(({ min_intensity: intensity, kinds }) => intensity === undefined || kinds?.includes('quorum') !== false, {
    path: ['min_intensity'],
    error: 'applies only to earthquakes: add quorum to kinds, or remove it',
  });
export type AlertFilter = z.infer<typeof alertFilterSchema> & {
  /** Of whoever asks, who hears of these alone. No client can say it: `limitToZones` does. */
  readonly ownZones?: ReadonlySet<string>;
};

/** What a subscriber wants: whatever one of them lets through. */
export const alertFiltersSchema = z.array(alertFilterSchema).min(1).max(MOST_FILTERS);
export type AlertFilters = readonly AlertFilter[];

/** Everything that is actual. */
export const DEFAULT_FILTERS: AlertFilters = alertFiltersSchema.parse([{}]);

/** What the same filters let through to somebody who may hear of these zones alone; undefined for all of them. */
export function limitToZones(filters: AlertFilters, ownZones: ReadonlySet<string> | undefined): AlertFilters {
  if (ownZones === undefined) return filters;
  return ownZones.size === 0 ? [] : filters.map((filter) => ({ ...filter, ownZones }));
}

/** What of an alert is filtered by. */
export interface FilteredAlert extends ZonedAlert {
  readonly severity: Severity;
  readonly status: CapStatus;
  readonly rule_kind: string;
  readonly position: Position | null;
}

/** The same text for filters that let the same through, as far as their members tell. */
export function canonicalText(filters: AlertFilters): string {
  const texts = filters.map((filter) => {
    const { zones, bbox, near, min_severity: severity, kinds, status, ownZones } = filter;
    const sorted = (values: readonly string[] | undefined) => values && [...new Set(values)].sort();
    return JSON.stringify([
      sorted(zones) ?? 0,
      bbox ?? 0,
      near === undefined ? 0 : [near.lat, near.lon, near.radius_m],
      severity === undefined || severity === 'Unknown' ? 0 : severity,
      kinds === undefined || new Set(kinds).size === RULE_KINDS.length ? 0 : sorted(kinds),
      sorted(status),
      filter.min_intensity ?? 0,
      ownZones === undefined ? 0 : [...ownZones].sort(),
    ]);
  });
  return [...new Set(texts)].sort().join('\n');
}

const SEVERITIES = severitySchema.options;

export function letsThrough(filters: AlertFilters, alert: FilteredAlert): boolean {
  return filters.some((filter) => isWanted(filter, alert));
}

function isWanted(filter: AlertFilter, alert: FilteredAlert): boolean {
  const { severity, status, rule_kind: kind, shaking } = alert;
  if (!filter.status.includes(status)) return false;
  if (filter.min_severity !== undefined && SEVERITIES.indexOf(severity) > SEVERITIES.indexOf(filter.min_severity)) {
    return false;
  }
  if (filter.kinds?.some((each) => each === kind) === false) return false;
  if (!concerns(filter.ownZones, alert)) return false;
  const { zones, bbox, near, ownZones, min_intensity: minIntensity } = filter;
  if (zones !== undefined && matchZones(zones, alert, minIntensity) === undefined) return false;
  if (bbox !== undefined || near !== undefined) return matchesArea(filter, alert);
  if (zones !== undefined || minIntensity === undefined || shaking === undefined) return true;
  if (ownZones !== undefined) return matchZones(ownZones, alert, minIntensity) !== undefined;
  return peakWarnedIntensity(shaking) >= minIntensity;
}

/** Whether the alert lies in these zones or warns one of them. @param ownZones undefined for all */
export function concerns(ownZones: ReadonlySet<string> | undefined, alert: ZonedAlert): boolean {
  return ownZones === undefined || matchZones(ownZones, alert) !== undefined;
}

/** Whether somebody may hear of what lies in these zones. @param ownZones that are theirs; undefined for all */
export function mayHear(ownZones: ReadonlySet<string> | undefined, zones: readonly string[]): boolean {
  return ownZones === undefined || zones.some((zone) => ownZones.has(zone));
}

/** An alert without a position is in no box and no circle. */
function matchesArea({ bbox, near, min_intensity: minIntensity }: AlertFilter, alert: FilteredAlert): boolean {
  const { position, shaking } = alert;
  const boxes = bbox === undefined ? [] : splitAtAntimeridian(...bbox);
  const distanceToM = (from: Position): number =>
    near === undefined
      ? Math.min(...boxes.map((box) => distanceToBoxM(box, from)))
      : Math.max(0, distanceM(near, from) - near.radius_m);
  const isInside =
    position !== null &&
    (near === undefined ? boxes.some((box) => boxContains(box, position)) : distanceToM(position) === 0);
  if (shaking === undefined) return isInside;
  if (isInside && minIntensity === undefined) return true;
  return warnsOf(shaking, minIntensity ?? WARNING_INTENSITY, distanceToM);
}

/** Bounding boxes of the filter's area; undefined if it has neither `bbox` nor `near`. */
export function boxesOf({ bbox, near }: AlertFilter): readonly Box[] | undefined {
  if (bbox !== undefined) return splitAtAntimeridian(...bbox);
  return near && boxesAround(near, near.radius_m);
}

/**
 * How an alert stands to filters after a transition: within as before, come in, gone out, or gone where whoever asks may hear
 * nothing of it. Undefined for whom it is nothing.
 */
export type MatchChange = 'within' | 'enter' | 'leave' | 'vanish';

/**
 * @param before of the same alert, as it was before; undefined for a new one
 * @param isEnd what is over comes in nowhere
 */
export function decideMatchChange(
  filters: AlertFilters,
  before: FilteredAlert | undefined,
  after: FilteredAlert,
  isEnd: boolean,
): MatchChange | undefined {
  const is = letsThrough(filters, after);
  if (before === undefined) return is ? 'within' : undefined;
  const was = letsThrough(filters, before);
  if (was && !is) return filters.some(({ ownZones }) => concerns(ownZones, after)) ? 'leave' : 'vanish';
  if (was) return 'within';
  return is && !isEnd ? 'enter' : undefined;
}
