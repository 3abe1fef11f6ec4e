import type { Pool } from 'pg';
import type { RouteRecipients, NotificationRoute } from '../../../contracts/operations/routes.ts';
import { intersectZones, sharesZoneSql, type ZoneScope } from '../../zone-scope.ts';

/** Zones whose alerts a route delivers. Changing the route requires all of them. */
export const zonesOfRoute = ({
  route,
  reach,
}: {
  readonly route: NotificationRoute;
  readonly reach: ZoneScope;
}): ZoneScope => intersectZones(route.zones ?? null, reach);

export const channelsUsedBy = ({ channels, escalation }: NotificationRoute): readonly string[] => [
  ...channels,
  ...escalation.flatMap((step) => step.channels ?? []),
];

/** SQL condition: the route `r` delivers alerts of one of the zones. @param zones parameter, such as `$1` */
export const routeVisibleSql = (zones: string): string =>
  `(${zones}::text[] IS NULL OR (cardinality(${zones}::text[]) > 0 AND ${sharesZoneSql(zones, 'r.reach')}
    AND (r.definition->'zones' IS NULL OR r.definition->'zones' ?| ${zones}::text[])))`;

/** Usernames of the accounts that share no zone with `zones`. */
export async function loadOtherZoneUsernames(database: Pool, zones: ZoneScope): Promise<ReadonlySet<string>> {
  if (zones === null) return new Set();
  const { rows } = await database.query<{ handle: string }>(
    'SELECT handle FROM accounts WHERE NOT (zones && $1 OR zones <@ $1)',
    [zones],
  );
  return new Set(rows.map(({ handle }) => handle));
}

/** Removes other zones and their users from a route, for a zone-limited reader. */
export function redactRoute(
  route: NotificationRoute,
  zones: ZoneScope,
  hiddenUsernames: ReadonlySet<string>,
): NotificationRoute {
  if (zones === null) return route;
  const redact = (to: RouteRecipients): RouteRecipients => ({
    ...to,
    people: to.people.filter((each) => !hiddenUsernames.has(each)),
  });
  return {
    ...route,
    ...(route.zones !== undefined && { zones: route.zones.filter((zone) => zones.includes(zone)) }),
    to: redact(route.to),
    escalation: route.escalation.map((step) => ({ ...step, to: redact(step.to) })),
  };
}
