import type { NotificationRoute } from '../../../contracts/operations/routes.ts';
import type { Severity } from '../../../core/alerts/alert.ts';

/** The inline-editable parts of a route as `<select>` values; `OTHER` stands for a value that only the API can set. */
export interface RouteFormValues {
  readonly severity: string;
  readonly zone: string;
  readonly hours: string;
  readonly who: string;
  readonly by: string;
  /** Escalation delay in minutes; empty for no escalation. */
  readonly wait: string;
  readonly next: string;
}
export type RouteFormField = keyof RouteFormValues;

export const CUSTOM_VALUE_OPTION = 'other';
export const EARTHQUAKES_ONLY_OPTION = 'quakes';
const ALL_DAYS = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'] as const;
const HOURS = { day: { from: '07:00', to: '22:00' }, night: { from: '22:00', to: '07:00' } } as const;
export const ESCALATION_DELAYS_MIN = [1, 5, 15] as const;

type Audience = NotificationRoute['to'];

export function toRouteFormValues(route: NotificationRoute): RouteFormValues {
  const { min_severity: minSeverity, kinds, zones, schedule, to, channels, escalation } = route;
  const [step, ...others] = escalation;
  const isQuakes = kinds?.length === 1 && kinds[0] === 'quorum' && minSeverity === undefined;
  return {
    severity:
      kinds !== undefined && !isQuakes ? CUSTOM_VALUE_OPTION : isQuakes ? EARTHQUAKES_ONLY_OPTION : (minSeverity ?? ''),
    zone: zones === undefined ? '' : zones.length === 1 ? (zones[0] ?? '') : CUSTOM_VALUE_OPTION,
    hours: readHours(schedule),
    who: readAudience(to),
    by: channels.length === 1 ? (channels[0] ?? '') : CUSTOM_VALUE_OPTION,
    wait: step === undefined ? '' : others.length > 0 ? CUSTOM_VALUE_OPTION : String(step.after_s / 60),
    next: step === undefined ? 'admin' : readAudience(step.to),
  };
}

function readHours(schedule: NotificationRoute['schedule']): string {
  if (schedule === undefined) return '';
  const [window, ...others] = schedule.windows;
  const found = Object.entries(HOURS).find(
    ([, { from, to }]) => window?.from === from && window.to === to && new Set(window.days).size === ALL_DAYS.length,
  );
  return others.length === 0 ? (found?.[0] ?? CUSTOM_VALUE_OPTION) : CUSTOM_VALUE_OPTION;
}

/** Encodes an audience as a role name or `@username`. */
function readAudience({ people, roles }: Audience): string {
  if (people.length === 0) return roles.length === 0 ? '' : roles.length === 1 ? (roles[0] ?? '') : CUSTOM_VALUE_OPTION;
  return people.length === 1 && roles.length === 0 ? `@${people[0] ?? ''}` : CUSTOM_VALUE_OPTION;
}

function writeAudience(value: string): Audience {
  if (value.startsWith('@')) return { people: [value.slice(1)], roles: [] };
  return { people: [], roles: value === '' ? [] : [value as Audience['roles'][number]] };
}

/**
 * Returns the route with one part replaced; the value `OTHER` changes nothing.
 * @param timeZone the time zone of a new schedule
 */
export function withRouteField(
  route: NotificationRoute,
  part: RouteFormField,
  value: string,
  timeZone: string,
): NotificationRoute {
  if (value === CUSTOM_VALUE_OPTION) return route;
  switch (part) {
    case 'severity': {
      const { min_severity: _minSeverity, kinds: _kinds, ...rest } = route;
      if (value === EARTHQUAKES_ONLY_OPTION) return { ...rest, kinds: ['quorum'] };
      return value === '' ? rest : { ...rest, min_severity: value as Severity };
    }
    case 'zone': {
      const { zones: _zones, ...rest } = route;
      return value === '' ? rest : { ...rest, zones: [value] };
    }
    case 'hours': {
      const { schedule: _schedule, ...rest } = route;
      if (value !== 'day' && value !== 'night') return rest;
      return { ...rest, schedule: { time_zone: timeZone, windows: [{ days: [...ALL_DAYS], ...HOURS[value] }] } };
    }
    case 'who':
      return { ...route, to: writeAudience(value) };
    case 'by':
      return { ...route, channels: [value] };
    case 'wait': {
      if (value === '') return { ...route, escalation: [] };
      const [step = { to: writeAudience('admin') }] = route.escalation;
      return { ...route, escalation: [{ ...step, after_s: Math.round(Number(value) * 60) }] };
    }
    case 'next': {
      const [step = { after_s: 300 }] = route.escalation;
      return { ...route, escalation: [{ ...step, to: writeAudience(value) }] };
    }
  }
}
