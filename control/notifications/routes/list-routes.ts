import type { NotificationRouteListItem } from '../../../contracts/api/notifications.ts';
import type { NotificationRoute } from '../../../contracts/operations/routes.ts';
import { restrictEvidenceToZones } from '../../../core/alerts/warned-area.ts';
import { matchesRouteAt, routedKindOf, type RoutedAlert } from '../../../core/notifications/route-match.ts';
import { successResult } from '../../../core/result.ts';
import type { ShakingEstimate } from '../../../core/seismology/shaking.ts';
import { checkRole, deviceVisibleSql, type Actor } from '../../actor.ts';
import { unixMsSql } from '../../alerting/alerts/stored-alert.ts';
import { OUTSIDE_ALERT_AFFECTS_ZONES_SQL } from '../../alerting/alerts/warned-alert.ts';
import { idCursorSchema, pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { loadRoutes, loadEmailOptOuts, routeNotFound, type StoredRoute } from './stored-route.ts';
import { coversZones } from '../../zone-scope.ts';
import { loadOtherZoneUsernames, redactRoute, zonesOfRoute } from './route-scope.ts';

export const ROUTE_PREVIEW_DAYS = 30;
/** The preview counts only this many of the most recent alerts. */
const MAX_PREVIEW_ALERTS = 5000;

interface PastAlert extends RoutedAlert {
  readonly at_ms: number;
}

/** Lists routes by id, each with the number of alerts that it matched in the last 30 days. */
export async function listRoutes(
  { database }: DatabaseStore,
  actor: Actor,
  { limit, after }: PageQuery,
): Promise<Outcome<{ items: NotificationRouteListItem[]; next: string | null }>> {
  const forbidden = checkRole('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const place = decodePageCursor(idCursorSchema, after);
  if (!place.ok) return place;
  const rows = await loadRoutes(database, { zones: actor.zones, after: place.value?.[0], limit: limit + 1 });
  if (rows.length === 0) return successResult({ items: [], next: null });
  return successResult(
    pageOfRows(rows, limit, { map: await loadDescriber(database, actor), sortKey: ({ id }) => [id] }),
  );
}

export async function findRoute(
  { database }: DatabaseStore,
  actor: Actor,
  id: string,
): Promise<Outcome<NotificationRouteListItem>> {
  const forbidden = checkRole('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const [row] = await loadRoutes(database, { zones: actor.zones, id });
  if (row === undefined) return routeNotFound(id);
  const describe = await loadDescriber(database, actor);
  return successResult(describe(row));
}

/** Counts the alerts of the last 30 days that an unsaved route would have matched. */
export async function countRouteMatches(
  { database }: DatabaseStore,
  actor: Actor,
  route: NotificationRoute,
): Promise<number> {
  return countRouted(route, actor.zones, await loadPastAlerts(database, actor));
}

/** Returns a function that maps a stored route to what the actor may see of it. */
async function loadDescriber(
  database: DatabaseStore['database'],
  actor: Actor,
): Promise<(stored: StoredRoute) => NotificationRouteListItem> {
  const past = await loadPastAlerts(database, actor);
  const foreign = await loadOtherZoneUsernames(database, actor.zones);
  const stopped = (await loadEmailOptOuts(database)).filter(({ handle }) => !foreign.has(handle));
  return ({ id, version, disabled, route, reach }) => ({
    id,
    version,
    disabled,
    ...redactRoute(route, actor.zones, foreign),
    alerts: countRouted(route, reach, past),
    without_mails: stopped.flatMap((each) => (each.route === id ? [each.handle] : [])),
    ...(!coversZones(actor.zones, zonesOfRoute({ route, reach })) && { read_only: true }),
  });
}

const countRouted = (route: NotificationRoute, reach: readonly string[] | null, past: readonly PastAlert[]): number =>
  past.filter((alert) => matchesRouteAt(route, reach, alert, alert.at_ms)).length;

async function loadPastAlerts(database: DatabaseStore['database'], { zones }: Actor): Promise<readonly PastAlert[]> {
  const { rows } = await database.query<
    Omit<PastAlert, 'shaking'> & { shaking: ShakingEstimate | null; per: string | null }
  >(
    `SELECT rule_id AS rule, coalesce(rule_kind, '') AS rule_kind, severity, status, coalesce(zones, '{}') AS zones,
       (SELECT evidence->>'per' FROM alert_transitions WHERE a.rule_kind = 'rate' AND alert_id = a.id AND version = 1) AS per,
       ${unixMsSql('raised_at')} AS at_ms, shaking,
       ARRAY(SELECT unnest(d.tags) FROM devices d WHERE d.id = a.subject AND ${deviceVisibleSql('$1')}) AS tags
     FROM alerts a LEFT JOIN LATERAL (
       SELECT evidence -> 'shaking' AS shaking FROM alert_transitions
       WHERE a.rule_kind = 'quorum' AND alert_id = a.id AND evidence ? 'shaking' ORDER BY version DESC LIMIT 1) t ON true
     WHERE raised_at > now() - interval '${ROUTE_PREVIEW_DAYS} days' AND ($1::text[] IS NULL OR zones && $1 OR ${OUTSIDE_ALERT_AFFECTS_ZONES_SQL})
     ORDER BY raised_at DESC LIMIT ${MAX_PREVIEW_ALERTS}`,
    [zones],
  );
  // A zone-limited actor must not learn from a count which other zones were warned.
  return rows.map(({ shaking, per, ...stored }) => {
    const alert = { ...stored, rule_kind: routedKindOf(stored.rule_kind, { per: per ?? undefined }) };
    const evidence = { shaking: shaking ?? undefined };
    return { ...alert, ...(zones === null ? evidence : restrictEvidenceToZones(evidence, zones)) };
  });
}
