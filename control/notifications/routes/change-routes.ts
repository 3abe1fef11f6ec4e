import type { PoolClient } from 'pg';
import type { NewNotificationRoute, NotificationRoute } from '../../../contracts/operations/routes.ts';
import { peopleNamedBy } from '../../../core/notifications/recipient-zones.ts';
import { successResult } from '../../../core/result.ts';
import { slugifyName } from '../../../core/text/slugify-name.ts';
import type { Actor } from '../../actor.ts';
import { diffFields, type AuditedFields } from '../../security/audit/audit-entry.ts';
import { changeWithAudit, type AuditedChange } from '../../change-with-audit.ts';
import { errorOutcome, type FieldError, type Outcome, fieldErrorOutcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import {
  ROUTE_VALUE_COLUMNS,
  serialiseRoute,
  loadRoutes,
  routeNotFound,
  routeAuditSubject,
  type StoredRoute,
} from './stored-route.ts';
import { channelVisibleSql } from '../channels/channel-scope.ts';
import { IS_CALL_SQL } from '../channels/configuration.ts';
import { coversZones, sharesZoneSql } from '../../zone-scope.ts';
import { followRoutes } from './route-accounts.ts';
import { channelsUsedBy, zonesOfRoute } from './route-scope.ts';

export async function addRoute(
  { database }: DatabaseStore,
  actor: Actor,
  route: NewNotificationRoute,
): Promise<Outcome<StoredRoute>> {
  return await changeWithAudit(database, actor, 'admin', (client) => insertRoute(client, actor, route));
}

export async function insertRoute(
  client: PoolClient,
  actor: Actor,
  { id: given, ...fields }: NewNotificationRoute,
): Promise<Outcome<AuditedChange<StoredRoute>>> {
  const route = { ...fields, all_clear: fields.all_clear ?? true };
  const id = given ?? slugifyName(route.name);
  if (actor.zones?.length === 0)
    return errorOutcome('forbidden', `${actor.name} has no zone: ask a global admin for one`);
  const validated = await validateReferences(client, actor, route);
  if (!validated.ok) return validated;
  const { rowCount } = await client.query(
    `INSERT INTO routes (id, reach, ${ROUTE_VALUE_COLUMNS}) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9) ON CONFLICT DO NOTHING`,
    [id, actor.zones, ...serialiseRoute(route)],
  );
  if (rowCount === 0) return errorOutcome('route-exists', `the route ${id} already exists: choose another id`);
  const followed = await followRoutes(client, actor, peopleNamedBy(route));
  return successResult({
    result: { id, route, reach: actor.zones, disabled: false, version: 1 },
    audit: [{ action: 'route.add', subject: routeAuditSubject(id), before: null, after: { ...route } }, ...followed],
  });
}

export interface RouteChange {
  /** Replaces the entire definition. */
  readonly route?: NotificationRoute | undefined;
  readonly disabled?: boolean | undefined;
}

/** @param expectedVersion for optimistic locking; undefined skips the check */
export async function changeRoute(
  { database }: DatabaseStore,
  actor: Actor,
  id: string,
  change: RouteChange,
  expectedVersion?: number,
): Promise<Outcome<StoredRoute>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    await client.query('SELECT FROM routes WHERE id = $1 FOR UPDATE', [id]);
    const [before] = await loadRoutes(client, { zones: actor.zones, id });
    if (before === undefined) return routeNotFound(id);
    if (!coversZones(actor.zones, zonesOfRoute(before))) return rejectSharedRoute(id);
    if (expectedVersion !== undefined && expectedVersion !== before.version) {
      const detail = `${id} was changed by someone else: expected version ${expectedVersion}, found ${before.version}`;
      return errorOutcome('version-mismatch', detail);
    }
    const { route: fields = before.route, disabled = before.disabled } = change;
    const route = { ...fields, all_clear: fields.all_clear ?? before.route.all_clear };
    const validated =
      change.route === undefined ? successResult(undefined) : await validateReferences(client, actor, route);
    if (!validated.ok) return validated;
    const reach = change.route === undefined ? before.reach : actor.zones;
    const was: AuditedFields = { ...before.route, disabled: before.disabled };
    const compared = diffFields<AuditedFields>(was, { ...withRemovedAsNull(was, route), disabled });
    if (compared === undefined) return successResult({ result: before, audit: [] });
    await client.query('UPDATE routes SET disabled = $2, version = version + 1 WHERE id = $1', [id, disabled]);
    // Disabling or enabling leaves the stored definition alone, with any fields of a later release.
    if (change.route !== undefined) {
      await client.query(
        `UPDATE routes SET (reach, ${ROUTE_VALUE_COLUMNS}) = ($2, $3, $4, $5, $6, $7, $8, $9) WHERE id = $1`,
        [id, reach, ...serialiseRoute(route)],
      );
    }
    const followed = await followRoutes(client, actor, [before.route, route].flatMap(peopleNamedBy));
    return successResult({
      result: { id, route, reach, disabled, version: before.version + 1 },
      audit: [{ action: 'route.change', subject: routeAuditSubject(id), ...compared }, ...followed],
    });
  });
}

export async function removeRoute({ database }: DatabaseStore, actor: Actor, id: string): Promise<Outcome<null>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const [route] = await loadRoutes(client, { zones: actor.zones, id });
    if (route === undefined) return routeNotFound(id);
    if (!coversZones(actor.zones, zonesOfRoute(route))) return rejectSharedRoute(id);
    await client.query('DELETE FROM routes WHERE id = $1', [id]);
    // The notifier would skip these deliveries too, but may not be running. All-clears and cancellations are still
    // sent.
    await client.query(
      `UPDATE deliveries SET state = 'skipped', reason = 'the route was removed', done_at = now()
       WHERE route_id = $1 AND state = 'waiting' AND kind NOT IN ('cleared', 'cancelled')`,
      [id],
    );
    const before = { ...route.route };
    const followed = await followRoutes(client, actor, peopleNamedBy(before));
    return successResult({
      result: null,
      audit: [{ action: 'route.remove', subject: routeAuditSubject(id), before, after: null }, ...followed],
    });
  });
}

const rejectSharedRoute = (id: string): Outcome<never> =>
  errorOutcome('forbidden', `the route ${id} also serves other zones: ask a global admin`);

/** Sets removed fields to null, so that the audit log shows their removal. */
function withRemovedAsNull(before: AuditedFields, after: NotificationRoute): AuditedFields {
  return { ...Object.fromEntries(Object.keys(before).map((name) => [name, null])), ...after };
}

/** Rejects unknown channels, users and zones: a typo would otherwise go unnoticed until an alert is missed. */
async function validateReferences(
  client: PoolClient,
  actor: Actor,
  route: NotificationRoute,
): Promise<Outcome<undefined>> {
  if (route.min_intensity !== undefined && route.kinds?.includes('quorum') === false) {
    return fieldErrorOutcome('min_intensity', 'applies only to earthquakes: add quorum to kinds, or remove it');
  }
  if (route.tags !== undefined && route.kinds?.every((kind) => kind === 'quorum') === true) {
    return fieldErrorOutcome('tags', 'match no earthquake or other quorum alert: remove the tags, or use zones');
  }
  const { rows } = await client.query<{ kind: string; id: string }>(
    `SELECT 'channel' AS kind, id FROM unnest($1::text[]) AS given (id)
       WHERE NOT EXISTS (SELECT FROM channels c WHERE c.id = given.id AND ${channelVisibleSql('$4')})
     UNION SELECT 'account', id FROM unnest($2::text[]) AS given (id)
       WHERE NOT EXISTS (SELECT FROM accounts a WHERE a.handle = given.id AND (a.zones = '{}' OR ${sharesZoneSql('$4', 'a.zones')}))
     UNION SELECT 'zone', id FROM unnest($3::text[]) AS given (id)
       WHERE NOT EXISTS (SELECT FROM zones z WHERE z.id = given.id AND ($4::text[] IS NULL OR z.id = ANY($4)))`,
    [channelsUsedBy(route), peopleNamedBy(route), route.zones ?? [], actor.zones],
  );
  if (rows.length === 0) return await validateChannels(client, actor, route);
  const errors = rows.map(({ kind, id }): FieldError => ({
    pointer: { channel: '/channels', account: '/to/people', zone: '/zones' }[kind] ?? '',
    detail: `there is no ${kind} ${id}`,
  }));
  return errorOutcome('schema-invalid', errors.map(({ detail }) => detail).join('; '), errors);
}

async function validateChannels(
  client: PoolClient,
  actor: Actor,
  route: NotificationRoute,
): Promise<Outcome<undefined>> {
  const { rows } = await client.query<{ id: string; zones: string[] | null; is_call: boolean }>(
    `SELECT id, zones, ${IS_CALL_SQL} AS is_call FROM channels c WHERE id = ANY($1) ORDER BY id FOR SHARE`,
    [channelsUsedBy(route)],
  );
  const call = rows.find((row) => row.is_call && route.channels.includes(row.id));
  if (call !== undefined)
    return fieldErrorOutcome(
      'channels',
      `cannot have ${call.id}, as a call only escalates: move it to an escalation step`,
    );
  // A zone's channel delivers only that zone's alerts, so a wider route would silently drop the others.
  const narrow = rows.find(({ zones }) => !coversZones(zones, zonesOfRoute({ route, reach: actor.zones })));
  if (narrow === undefined) return successResult(undefined);
  const detail = `the channel ${narrow.id} does not serve all zones of this route: limit the route to the channel's zones, or use a shared channel`;
  return errorOutcome('schema-invalid', detail, [{ pointer: '/channels', detail }]);
}
