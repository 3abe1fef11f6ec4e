import { severitySchema, type CapStatus, type Severity } from '../alerts/alert.ts';
import { isOpen, type Schedule } from '../detection/in-force.ts';

/** The filters of a route. */
export interface AlertChoice {
  readonly min_severity?: Severity | undefined;
  readonly zones?: readonly string[] | undefined;
  readonly rules?: readonly string[] | undefined;
  readonly kinds?: readonly string[] | undefined;
  readonly status: readonly CapStatus[];
  readonly schedule?: Schedule | undefined;
}

export interface RoutedAlert {
  readonly rule: string;
  readonly rule_kind: string;
  readonly severity: Severity;
  readonly status: CapStatus;
  readonly zones: readonly string[];
}

const SEVERITIES = severitySchema.options;

export const isAtLeast = (severity: Severity, least: Severity): boolean =>
  SEVERITIES.indexOf(severity) <= SEVERITIES.indexOf(least);

/** @param zones null for all zones */
export const overlapsZones = (zones: readonly string[] | null, others: readonly string[]): boolean =>
  zones === null || others.some((zone) => zones.includes(zone));

/**
 * Whether an alert passes a route's filters, whatever the time.
 *
 * @param reach zones of the route's author; null for all
 */
export function passesFilters(route: AlertChoice, reach: readonly string[] | null, alert: RoutedAlert): boolean {
  const { min_severity: least, zones, rules, kinds, status } = route;
  return (
    status.includes(alert.status) &&
    (least === undefined || isAtLeast(alert.severity, least)) &&
    (rules === undefined || rules.includes(alert.rule)) &&
    (kinds === undefined || kinds.includes(alert.rule_kind)) &&
    overlapsZones(zones ?? null, alert.zones) &&
    overlapsZones(reach, alert.zones)
  );
}

/** Whether an alert passes a route's filters and its schedule is open. */
export const isRouted = (
  route: AlertChoice,
  reach: readonly string[] | null,
  alert: RoutedAlert,
  atMs: number,
): boolean => passesFilters(route, reach, alert) && (route.schedule === undefined || isOpen(route.schedule, atMs));
