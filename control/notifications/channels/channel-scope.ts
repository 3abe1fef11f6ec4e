import type { PoolClient } from 'pg';
import type { ChannelUpdate } from '../../../contracts/operations/channels.ts';
import { successResult } from '../../../core/result.ts';
import { checkZonesExist, checkZonesGrantable } from '../../identity/accounts/account-permissions.ts';
import { hasRole, type Actor } from '../../actor.ts';
import { errorOutcome, fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { channelsUsedBy, routeVisibleSql, zonesOfRoute } from '../routes/route-scope.ts';
import { loadRoutes } from '../routes/stored-route.ts';
import { coversZones, type ZoneScope } from '../../zone-scope.ts';
import { channelNotFound, type StoredChannel } from './stored-channel.ts';

/** SQL condition on `channels`: an enabled mail server that global admins manage and that has no fixed recipients. */
export const IS_SHARED_EMAIL_CHANNEL_SQL = `kind = 'email' AND NOT disabled AND zones IS NULL
  AND coalesce((settings->>'recipients')::int, 0) = 0`;

export const IS_USED_BY_ROUTE = `(r.definition->'channels' ? c.id
  OR EXISTS (SELECT FROM jsonb_array_elements(r.definition->'escalation') step WHERE step->'channels' ? c.id))`;

/** Whether sign-in links may be sent through this channel. Rechecked at send time, as the channel may have changed. */
export const mayCarrySignInLinks = ({ configuration, zones, needs_review: needsReview }: StoredChannel): boolean =>
  configuration.kind === 'email' && configuration.to.length === 0 && zones === null && !needsReview;

/**
 * SQL condition: the channel `c` is visible from the zones. A shared channel with a fixed destination (a webhook or mailing list) is
 * hidden while only routes of other zones use it.
 *
 * @param zones parameter, such as `$1`
 */
export const channelVisibleSql = (zones: string): string => `CASE
  WHEN ${zones}::text[] IS NULL THEN true
  WHEN cardinality(${zones}::text[]) = 0 THEN false
  WHEN c.zones IS NOT NULL THEN c.zones && ${zones}::text[]
  WHEN c.kind IN ('email', 'push') AND coalesce((c.settings->>'recipients')::int, 0) = 0 THEN true
  ELSE (SELECT coalesce(bool_or(${routeVisibleSql(zones)}), true) FROM routes r WHERE ${IS_USED_BY_ROUTE}) END`;

/** Locks the channel's row. Rejects the request unless the actor has access to all of the channel's zones. */
export async function lockAndAuthorizeChannel(
  client: PoolClient,
  actor: Actor,
  id: string,
): Promise<Outcome<undefined>> {
  const { rows } = await client.query<{ zones: ZoneScope }>(
    `SELECT c.zones FROM channels c WHERE c.id = $2 AND ${channelVisibleSql('$1')} FOR UPDATE OF c`,
    [actor.zones, id],
  );
  const [channel] = rows;
  if (channel === undefined) return channelNotFound(id);
  if (coversZones(actor.zones, channel.zones)) return successResult(undefined);
  return errorOutcome('forbidden', `the channel ${id} is shared with other zones: ask a global admin`);
}

export interface PhoneOwner extends Pick<Actor, 'role' | 'zones'> {
  readonly disabled: boolean;
}

export const mayHavePhone = (owner: PhoneOwner): boolean =>
  !owner.disabled && hasRole(owner, 'operator') && owner.zones?.length !== 0;

/** An operator's own phone has the zones of their account, and is off while that account may not have one. */
export async function rejectOwnerConflict(
  client: PoolClient,
  { name, owner }: StoredChannel,
  { disabled, zones }: Pick<ChannelUpdate, 'disabled' | 'zones'>,
): Promise<Outcome<never> | undefined> {
  if (owner === null) return undefined;
  if (zones !== undefined)
    return fieldErrorOutcome('zones', `follow the account ${owner}: change that account instead`);
  if (disabled !== false) return undefined;
  const { rows } = await client.query<PhoneOwner>('SELECT role, zones, disabled FROM accounts WHERE handle = $1', [
    owner,
  ]);
  if (rows.every(mayHavePhone)) return undefined;
  return errorOutcome('account-disabled', `${name} stays off until ${owner} is an enabled operator of a site again`);
}

/** Whether the actor may assign a channel to these zones. `id` is undefined for a new channel. */
export async function authorizeChannelZones(
  client: PoolClient,
  actor: Actor,
  { id, kind, zones }: { readonly id?: string; readonly kind: string; readonly zones: ZoneScope },
): Promise<Outcome<undefined>> {
  const wider = checkZonesGrantable(actor, zones);
  if (wider !== undefined) return { ok: false, error: wider };
  if (zones === null) return successResult(undefined);
  if (zones.length === 0) return errorOutcome('forbidden', `${actor.name} has no zone: ask a global admin for one`);
  if (kind === 'push')
    return errorOutcome('forbidden', 'web push is shared by all zones: only global admins manage it');
  const route = (await loadRoutes(client, { zones: actor.zones })).find(
    (each) => id !== undefined && channelsUsedBy(each.route).includes(id) && !coversZones(zones, zonesOfRoute(each)),
  );
  if (route !== undefined) {
    const detail = `the route ${route.id} uses ${id} for other zones: change the route first`;
    return errorOutcome('channel-used', detail, [{ pointer: '/zones', detail }]);
  }
  return actor.zones === null ? await checkZonesExist(client, zones) : successResult(undefined);
}
