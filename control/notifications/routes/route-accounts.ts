/** An account that was made for an address in a route has the zones that its routes need, until an admin chooses others. */
import type { PoolClient } from 'pg';
import {
  peopleNamedBy,
  uniteZones,
  zonesNeededByAccount,
  zonesNeededByRoute,
  type RoutedFleet,
} from '../../../core/notifications/recipient-zones.ts';
import type { Actor } from '../../actor.ts';
import { deviceSiteIdSql, deviceZonesSql } from '../../fleet/zones/device-in-zone.ts';
import { accountAuditSubject } from '../../identity/accounts/stored-account.ts';
import { diffFields, type AuditEvent } from '../../security/audit/audit-entry.ts';
import { intersectZones, type ZoneScope } from '../../zone-scope.ts';
import { zonesOfRoute } from './route-scope.ts';
import { loadRoutes, type StoredRoute } from './stored-route.ts';

type Database = Pick<PoolClient, 'query'>;

/** Loads only the rules and devices that these routes are limited to. */
async function loadRoutedFleet(
  database: Database,
  routes: readonly Pick<StoredRoute, 'route'>[],
): Promise<RoutedFleet> {
  const { rows } = await database.query<RoutedFleet>(
    `WITH named AS (SELECT id, stored_definition->'scope' AS scope FROM current_rules WHERE id = ANY($1))
     SELECT EXISTS (SELECT FROM zones) AS "hasZones",
       (SELECT coalesce(json_agg(named), '[]') FROM named) AS rules,
       (SELECT coalesce(json_agg(device), '[]') FROM (
          SELECT d.id, d.tags, ${deviceZonesSql()} AS zones, ${deviceSiteIdSql()} AS site_id FROM devices d
          WHERE d.retired_at IS NULL AND (d.tags && $2::text[]
            OR EXISTS (SELECT FROM named WHERE scope->'devices' ? d.id OR scope->'tags' ?| d.tags))) device) AS devices`,
    [routes.flatMap(({ route }) => route.rules ?? []), routes.flatMap(({ route }) => route.tags ?? [])],
  );
  if (rows[0] === undefined) throw new Error('a query without FROM returns one row');
  return rows[0];
}

/** The zones that saving this route would give an account which follows its routes. */
export async function previewRecipientZones(
  database: Database,
  draft: Pick<StoredRoute, 'route' | 'reach'>,
): Promise<ZoneScope> {
  return zonesNeededByRoute(draft, await loadRoutedFleet(database, [draft]));
}

/** Updates the zones of those accounts that follow their routes. Call it in the transaction that changed the routes. */
export async function followRoutes(
  client: Database,
  actor: Actor,
  handles: readonly string[],
): Promise<readonly AuditEvent[]> {
  // A zone admin can sign in to the account, so must not bring it any zone beyond their own.
  return await updateFollowingZones(client, handles, ({ handle, zones }, routes, fleet) =>
    intersectZones(zonesNeededByAccount(handle, routes, fleet), uniteZones([zones, actor.zones])),
  );
}

interface FollowingAccount {
  readonly handle: string;
  readonly zones: ZoneScope;
}

/** Gives each of these accounts, if it follows its routes, the zones that `choose` returns. */
export async function updateFollowingZones(
  client: Database,
  handles: readonly string[],
  choose: (account: FollowingAccount, routes: readonly StoredRoute[], fleet: RoutedFleet) => ZoneScope,
): Promise<readonly AuditEvent[]> {
  // The lock comes first, so that of two routes saved at once, the second sees the first.
  const { rows: accounts } = await client.query<FollowingAccount>(
    `SELECT handle, zones FROM accounts a JOIN route_accounts r ON r.account_id = a.id
     WHERE r.follows_routes AND handle = ANY($1) ORDER BY a.id FOR UPDATE`,
    [handles],
  );
  if (accounts.length === 0) return [];
  const routes = await loadRoutes(client);
  const fleet = await loadRoutedFleet(client, routes);
  const audit: AuditEvent[] = [];
  for (const account of accounts) {
    const { handle } = account;
    const zones = choose(account, routes, fleet);
    const compared = diffFields({ zones: account.zones }, { zones });
    if (compared === undefined) continue;
    await client.query('UPDATE accounts SET zones = $2, version = version + 1 WHERE handle = $1', [handle, zones]);
    audit.push({ action: 'account.change', subject: accountAuditSubject(handle), ...compared });
  }
  return audit;
}

/** The zones that the routes which name the account could ever give it. */
export async function loadZonesOfRoutesNaming(client: Database, handle: string): Promise<ZoneScope> {
  const naming = (await loadRoutes(client)).filter(({ route }) => peopleNamedBy(route).includes(handle));
  return uniteZones(naming.map(zonesOfRoute));
}

/** Whether an earlier release may have given the account more zones than its route needed, and no admin has checked. */
export async function isUnreviewed(client: Database, id: string): Promise<boolean> {
  const { rowCount } = await client.query('SELECT FROM route_accounts WHERE account_id = $1 AND NOT follows_routes', [
    id,
  ]);
  return rowCount !== 0;
}

/** Either choice counts as an admin's review. */
export async function saveFollowsRoutes(client: Database, id: string, followsRoutes: boolean): Promise<void> {
  await client.query('DELETE FROM route_accounts WHERE account_id = $1', [id]);
  if (followsRoutes) await client.query('INSERT INTO route_accounts VALUES ($1, true)', [id]);
}
