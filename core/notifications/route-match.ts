import { severitySchema, type CapStatus, type Severity } from '../alerts/alert.ts';
import { matchAlertToZones, peakWarnedIntensity, type ZonedAlert } from '../alerts/warned-area.ts';
import { isScheduleOpen, type WeeklySchedule } from '../detection/rules/active-hours.ts';

export interface RouteFilters {
  readonly min_severity?: Severity | undefined;
  readonly min_intensity?: number | undefined;
  readonly zones?: readonly string[] | undefined;
  readonly rules?: readonly string[] | undefined;
  readonly tags?: readonly string[] | undefined;
  readonly kinds?: readonly string[] | undefined;
  readonly status: readonly CapStatus[];
  readonly schedule?: WeeklySchedule | undefined;
}

export interface RoutedAlert extends ZonedAlert {
  readonly rule: string;
  readonly rule_kind: string;
  /** Tags of the alert's device. */
  readonly tags?: readonly string[] | undefined;
  readonly severity: Severity;
  readonly status: CapStatus;
}

/** The entry of a route's `kinds` that matches a rule. In the API, `threshold` includes formulas. */
export const routeKindOf = (ruleKind: string): string => (ruleKind === 'formula' ? 'threshold' : ruleKind);

/** The `rule_kind` of a routed alert. A limit on consumption goes where other limits go. @param source its rule or evidence */
export const routedKindOf = (ruleKind: string, source: object): string =>
  ruleKind === 'rate' && 'per' in source && source.per !== undefined ? 'threshold' : ruleKind;

const SEVERITIES = severitySchema.options;

export const isSeverityAtLeast = (severity: Severity, minimum: Severity): boolean =>
  SEVERITIES.indexOf(severity) <= SEVERITIES.indexOf(minimum);

/** @param zones null for all zones */
export const overlapsZones = (zones: readonly string[] | null, others: readonly string[]): boolean =>
  zones === null || others.some((zone) => zones.includes(zone));

/**
 * Whether an alert lies in these zones or is expected to shake them.
 *
 * @param zones null for all zones
 * @param minIntensity ignored by an alert without an estimate of shaking
 */
export function alertAffectsZones(zones: readonly string[] | null, alert: ZonedAlert, minIntensity?: number): boolean {
  if (zones !== null) return matchAlertToZones(zones, alert, minIntensity) !== undefined;
  return (
    minIntensity === undefined || alert.shaking === undefined || peakWarnedIntensity(alert.shaking) >= minIntensity
  );
}

/**
 * Whether an alert passes a route's filters, ignoring its schedule.
 *
 * @param reach zones of the route's author; null for all
 */
export function passesRouteFilters(route: RouteFilters, reach: readonly string[] | null, alert: RoutedAlert): boolean {
  const { min_severity: minimum, min_intensity: minIntensity, zones, rules, tags, kinds, status } = route;
  return (
    status.includes(alert.status) &&
    (minimum === undefined || isSeverityAtLeast(alert.severity, minimum)) &&
    (rules === undefined || rules.includes(alert.rule)) &&
    (tags === undefined || (alert.rule_kind !== 'quorum' && tags.some((tag) => alert.tags?.includes(tag)))) &&
    (kinds === undefined || kinds.includes(routeKindOf(alert.rule_kind))) &&
    alertAffectsZones(zones ?? null, alert, minIntensity) &&
    alertAffectsZones(reach, alert, minIntensity)
  );
}

/** Whether an alert passes a route's filters and its schedule is open. */
export const matchesRouteAt = (
  route: RouteFilters,
  reach: readonly string[] | null,
  alert: RoutedAlert,
  atMs: number,
): boolean =>
  passesRouteFilters(route, reach, alert) && (route.schedule === undefined || isScheduleOpen(route.schedule, atMs));
