/** An operator's own phone is a channel with its route. Both have the zones of the account, and stop with it. */
import { randomBytes } from 'node:crypto';
import type { PoolClient } from 'pg';
import { newChannelSchema } from '../../../contracts/operations/channels.ts';
import type { NewPhone } from '../../../contracts/operations/own-phone.ts';
import { MAX_ROUTE_ZONES, newRouteSchema, PHONE_REMINDERS } from '../../../contracts/operations/routes.ts';
import { failureResult, successResult } from '../../../core/result.ts';
import { slugifyName } from '../../../core/text/slugify-name.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { AuditEvent } from '../../security/audit/audit-entry.ts';
import type { DatabaseStore } from '../../stores.ts';
import { checkUpgradeFinished } from '../../upgrade-unfinished.ts';
import type { ZoneScope } from '../../zone-scope.ts';
import { insertRoute } from '../routes/change-routes.ts';
import { insertChannel } from './change-channels.ts';
import { mayHavePhone, type PhoneOwner } from './channel-scope.ts';
import { channelAuditSubject, channelNotFound, type ChannelStores } from './stored-channel.ts';

const MAX_PHONES = 10;

interface Owner extends PhoneOwner {
  readonly handle: string;
}

/** A route cannot list more zones. Its `reach` limits it in any case. */
const routeZonesOf = (zones: ZoneScope): ZoneScope =>
  zones !== null && zones.length <= MAX_ROUTE_ZONES ? zones : null;

/** Returns the id of the new channel. */
export async function addOwnPhone(
  stores: ChannelStores,
  actor: Actor,
  { app, language, time_zone: timeZone, ...fields }: NewPhone,
): Promise<Outcome<string>> {
  const unfinished = await checkUpgradeFinished(stores.redis, '0.8.0', 'an operator’s own phone');
  if (unfinished !== undefined) return failureResult(unfinished);
  return await changeWithAudit(stores.database, actor, 'operator', async (client) => {
    // The actor's permissions are cached for some seconds, and the lock waits for a change of the account.
    const { rows } = await client.query<Owner & { readonly phones: number }>(
      `SELECT handle, role, zones, disabled, (SELECT count(*)::int FROM channels WHERE owner = a.handle) AS phones
       FROM accounts a WHERE 'operator:' || handle = $1 FOR UPDATE`,
      [actor.name],
    );
    const [owner] = rows;
    if (owner === undefined) return errorOutcome('forbidden', 'this requires a user account, not an API token');
    if (!mayHavePhone(owner)) return errorOutcome('forbidden', 'you are not an operator of any site: ask an admin');
    if (owner.phones >= MAX_PHONES)
      return errorOutcome('payload-too-large', `you already have ${MAX_PHONES} phones: ask an admin to remove one`);
    // Commands and health name a route by its id.
    const id = `phone-${slugifyName(owner.handle.slice(0, 40))}-${randomBytes(3).toString('hex')}`;
    const scoped = { ...actor, zones: owner.zones };
    const type = app === 'ntfy' ? { kind: 'webhook', preset: app } : { kind: app };
    const channel = await insertChannel(client, stores, scoped, newChannelSchema.parse({ id, ...type, ...fields }));
    if (!channel.ok) return channel;
    const definition = newRouteSchema.parse({
      id,
      name: fields.name,
      channels: [id],
      zones: routeZonesOf(owner.zones) ?? undefined,
      language,
      time_zone: timeZone,
      acknowledge_by_link: true,
      ...PHONE_REMINDERS,
    });
    const route = await insertRoute(client, scoped, definition);
    if (!route.ok) return route;
    for (const table of ['channels', 'routes'])
      await client.query(`UPDATE ${table} SET owner = $2 WHERE id = $1`, [id, owner.handle]);
    return successResult({ result: id, audit: [...channel.value.audit, ...route.value.audit] });
  });
}

/** Returns the actor with the role that changing and testing a channel needs, if this channel is their own phone. */
export async function actAsPhoneOwner({ database }: DatabaseStore, actor: Actor, id: string): Promise<Outcome<Actor>> {
  const ownPhone = `SELECT FROM channels WHERE id = $1 AND 'operator:' || owner = $2`;
  const { rowCount } = await database.query(ownPhone, [id, actor.name]);
  return rowCount === 0 ? channelNotFound(id) : successResult({ ...actor, role: 'admin' });
}

/** Applies an account's new permissions to its phones, in the transaction that changes them. */
export async function followOwner(client: PoolClient, owner: Owner): Promise<readonly AuditEvent[]> {
  const { handle, zones } = owner;
  if (!mayHavePhone(owner)) {
    // A failure would stay in health, where nobody could end it.
    const suspension = 'suspended = NOT disabled OR suspended, disabled = true, failing_since = NULL, failure = NULL';
    return await changePhones(client, suspension, [handle]);
  }
  await client.query(
    `UPDATE routes SET reach = $2, version = version + 1,
       definition = definition - 'zones' || jsonb_strip_nulls(jsonb_build_object('zones', $3::text[]))
     WHERE owner = $1`,
    [handle, zones, routeZonesOf(zones)],
  );
  const resumption = 'zones = $2, disabled = disabled AND NOT suspended, suspended = false';
  return await changePhones(client, resumption, [handle, zones]);
}

/** @param values the owner, followed by the parameters of the assignments */
async function changePhones(client: PoolClient, assignments: string, values: unknown[]): Promise<AuditEvent[]> {
  const { rows } = await client.query<{ id: string; zones: ZoneScope; disabled: boolean }>(
    `UPDATE channels SET ${assignments}, version = version + 1 WHERE owner = $1 RETURNING id, zones, disabled`,
    values,
  );
  return rows.map(({ id, ...after }) => ({
    action: 'channel.change',
    subject: channelAuditSubject(id),
    before: null,
    after,
  }));
}
