import { z } from 'zod';
import { RULE_KINDS } from '../detection/rules/rule-kinds.ts';
import {
  boxContains,
  boundingBoxesOfCircle,
  distanceToBoxM,
  splitAtAntimeridian,
  type BoundingBox,
} from '../geo/box.ts';
import { distanceM, type Position } from '../geo/position.ts';
import { MIN_WARNING_INTENSITY } from '../seismology/intensity.ts';
import { capStatusSchema, severitySchema, type CapStatus, type Severity } from './alert.ts';
import {
  matchAlertToZones,
  minIntensitySchema,
  peakWarnedIntensity,
  predictsIntensityInArea,
  type ZonedAlert,
} from './warned-area.ts';

const MAX_ZONES = 50;
const MAX_FILTERS = 20;
const MAX_ZONE_ID_LENGTH = 64;

const lat = z.number().min(-90).max(90);
const lon = z.number().min(-180).max(180);

/**
 * All given fields must match. An earthquake matches `zones`, `bbox` and `near` by its location, and also wherever intensity
 * III or more is expected.
 */
const alertFilterSchema = z
  .strictObject({
    zones: z.array(z.string().min(1).max(MAX_ZONE_ID_LENGTH)).min(1).max(MAX_ZONES).optional(),
    /** Bounding box in degrees: west, south, east, north (RFC 7946). It crosses the antimeridian if west > east. */
    bbox: z
      .tuple([lon, lat, lon, lat])
      .refine(([, south, , north]) => south <= north, 'south must not be above north')
      .optional(),
    /** A circle; the radius is a great-circle distance in metres. */
    near: z.strictObject({ lat, lon, radius_m: z.number().positive().max(20_100_000) }).optional(),
    /** `Unknown` is the lowest severity. */
    min_severity: severitySchema.optional(),
    /**
     * Minimum intensity expected in the filter's area, else in the token's zones, else anywhere. Ignored for alerts
     * without an estimate.
     */
    min_intensity: minIntensitySchema.optional(),
    kinds: z.array(z.enum(RULE_KINDS)).min(1).max(RULE_KINDS.length).optional(),
    /** Exercise and test alerts are opt-in. */
    status: z.array(capStatusSchema).min(1).max(3).default(['Actual']),
  })
  .refine(({ bbox, near }) => bbox === undefined || near === undefined, 'set either bbox or near, not both')
  .refine(({ min_intensity: intensity, kinds }) => intensity === undefined || kinds?.includes('quorum') !== false, {
    path: ['min_intensity'],
    error: 'applies only to earthquakes: add quorum to kinds, or remove it',
  });
export type AlertFilter = z.infer<typeof alertFilterSchema> & {
  /** Zones that the client may access. Set by `restrictFiltersToZones`, never by the client. */
  readonly ownZones?: ReadonlySet<string>;
  /** Public alerts match even outside `ownZones`. Set by `restrictFiltersToZones`, never by the client. */
  readonly includesPublic?: true;
};

/** A subscriber's filters. An alert matches if any filter matches. */
export const alertFiltersSchema = z.array(alertFilterSchema).min(1).max(MAX_FILTERS);
export type AlertFilters = readonly AlertFilter[];

/** Matches every alert with status `Actual`. */
export const DEFAULT_ALERT_FILTERS: AlertFilters = alertFiltersSchema.parse([{}]);

/**
 * Restricts filters to the zones that a client may access.
 * @param ownZones undefined for access to all zones
 * @param hasPublicView whether anonymous clients get earthquakes. If so, a box or circle matches them anywhere, so that
 * signing in removes no warning for the user's position.
 */
export function restrictFiltersToZones(
  filters: AlertFilters,
  ownZones: ReadonlySet<string> | undefined,
  hasPublicView = false,
): AlertFilters {
  if (ownZones === undefined) return filters;
  return filters.flatMap((filter): AlertFilters => {
    if (hasPublicView && (filter.bbox ?? filter.near) !== undefined)
      return [{ ...filter, ownZones, includesPublic: true }];
    return ownZones.size === 0 ? [] : [{ ...filter, ownZones }];
  });
}

export interface FilterableAlert extends ZonedAlert {
  readonly severity: Severity;
  readonly status: CapStatus;
  readonly rule_kind: string;
  readonly position: Position | null;
  /** True for an earthquake that has a public view. */
  readonly isPublic?: boolean;
}

/** A canonical key: filters that differ only in order, duplicates or explicit defaults get the same key. */
export function canonicalFilterKey(filters: AlertFilters): string {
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
      filter.includesPublic ?? 0,
    ]);
  });
  return [...new Set(texts)].sort().join('\n');
}

const SEVERITIES = severitySchema.options;

export function matchesFilters(filters: AlertFilters, alert: FilterableAlert): boolean {
  return filters.some((filter) => matchesFilter(filter, alert));
}

function matchesFilter(filter: AlertFilter, alert: FilterableAlert): boolean {
  const { severity, status, rule_kind: kind, shaking } = alert;
  if (!filter.status.includes(status)) return false;
  if (filter.min_severity !== undefined && SEVERITIES.indexOf(severity) > SEVERITIES.indexOf(filter.min_severity)) {
    return false;
  }
  if (filter.kinds?.some((each) => each === kind) === false) return false;
  const isOpen = filter.includesPublic === true && alert.isPublic === true;
  if (!isOpen && !affectsZones(filter.ownZones, alert)) return false;
  const { zones, bbox, near, ownZones, min_intensity: minIntensity } = filter;
  if (zones !== undefined && matchAlertToZones(zones, alert, minIntensity) === undefined) return false;
  if (bbox !== undefined || near !== undefined) return matchesArea(filter, alert);
  if (zones !== undefined || minIntensity === undefined || shaking === undefined) return true;
  if (ownZones !== undefined) return matchAlertToZones(ownZones, alert, minIntensity) !== undefined;
  return peakWarnedIntensity(shaking) >= minIntensity;
}

/**
 * Whether the alert lies in these zones or warns one of them.
 * @param ownZones undefined for all zones
 */
export function affectsZones(ownZones: ReadonlySet<string> | undefined, alert: ZonedAlert): boolean {
  return ownZones === undefined || matchAlertToZones(ownZones, alert) !== undefined;
}

/**
 * Whether a client may access something that lies in `zones`.
 * @param ownZones the client's zones; undefined for all zones
 */
export function canAccessAnyZone(ownZones: ReadonlySet<string> | undefined, zones: readonly string[]): boolean {
  return ownZones === undefined || zones.some((zone) => ownZones.has(zone));
}

/** An alert without a position is outside every box and circle. */
function matchesArea({ bbox, near, min_intensity: minIntensity }: AlertFilter, alert: FilterableAlert): boolean {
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
  return predictsIntensityInArea(shaking, minIntensity ?? MIN_WARNING_INTENSITY, distanceToM);
}

/** Bounding boxes of the filter's area; undefined if it has neither `bbox` nor `near`. */
export function boundingBoxesOfFilter({ bbox, near }: AlertFilter): readonly BoundingBox[] | undefined {
  if (bbox !== undefined) return splitAtAntimeridian(...bbox);
  return near && boundingBoxesOfCircle(near, near.radius_m);
}

/**
 * How a transition changes whether an alert matches: it still matches, starts to, stops, or moves to zones that the
 * client may not access (`vanish`).
 */
export type FilterMatchChange = 'within' | 'enter' | 'leave' | 'vanish';

/**
 * Returns undefined if the client should not receive the transition.
 * @param before the alert's previous version; undefined for a new alert
 * @param isEnd true if the alert has ended, in which case it never enters a filter
 */
export function decideFilterMatchChange(
  filters: AlertFilters,
  before: FilterableAlert | undefined,
  after: FilterableAlert,
  isEnd: boolean,
): FilterMatchChange | undefined {
  const matches = matchesFilters(filters, after);
  if (before === undefined) return matches ? 'within' : undefined;
  const matchedBefore = matchesFilters(filters, before);
  if (matchedBefore && !matches)
    return filters.some(({ ownZones }) => affectsZones(ownZones, after)) ? 'leave' : 'vanish';
  if (matchedBefore) return 'within';
  return matches && !isEnd ? 'enter' : undefined;
}
