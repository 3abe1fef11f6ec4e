import { createHash } from 'node:crypto';
import type { Pool } from 'pg';
import type { UserPushSettings } from '../../../contracts/api/notifications.ts';
import {
  webPushSubscriptionSchema,
  type NewWebPushSubscription,
  type WebPushSubscription,
} from '../../../contracts/operations/channels.ts';
import { successResult } from '../../../core/result.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import type { ChannelStores } from './stored-channel.ts';

export interface StoredPushSubscription extends WebPushSubscription {
  readonly id: string;
}

export const MAX_PUSH_SUBSCRIPTIONS = 20;
const idOf = (endpoint: string): string => createHash('sha256').update(endpoint).digest('base64url');
const sealContextOf = (id: string) => ({ table: 'push_subscriptions', column: 'sealed', row: id });
const IS_OWN_ACCOUNT = `account_id = (SELECT id FROM accounts WHERE 'operator:' || handle = $1)`;

export async function loadPushTargets(
  database: Pool,
  keyRing: KeyRing,
  accountId: string,
): Promise<readonly StoredPushSubscription[]> {
  const { rows } = await database.query<{ id: string; sealed: string }>(
    'SELECT id, sealed FROM push_subscriptions WHERE account_id = $1 ORDER BY created_at DESC LIMIT $2',
    [accountId, MAX_PUSH_SUBSCRIPTIONS],
  );
  return rows.map((row) => decryptPushSubscription(row, keyRing));
}

export const decryptPushSubscription = (
  { id, sealed }: { readonly id: string; readonly sealed: string },
  keyRing: KeyRing,
): StoredPushSubscription => ({
  id,
  ...webPushSubscriptionSchema.parse(JSON.parse(keyRing.open(sealed, sealContextOf(id)))),
});

export async function listOwnPushSubscriptions(
  { database }: DatabaseStore,
  { name }: Actor,
): Promise<Outcome<UserPushSettings>> {
  const { rows: channels } = await database.query<UserPushSettings['channels'][number]>(
    `SELECT id, name, settings->>'public_key' AS public_key FROM channels WHERE kind = 'push' AND NOT disabled ORDER BY id`,
  );
  const { rows: devices } = await database.query<{ id: string; label: string; created_at: Date }>(
    `SELECT id, label, created_at FROM push_subscriptions WHERE ${IS_OWN_ACCOUNT} ORDER BY created_at DESC LIMIT $2`,
    [name, MAX_PUSH_SUBSCRIPTIONS],
  );
  return successResult({
    channels,
    devices: devices.map((device) => ({ ...device, created_at: device.created_at.toISOString() })),
  });
}

/** Subscribes a browser for the actor. An endpoint that another account had subscribed is reassigned. */
export async function addPushTarget(
  { database, keyRing }: ChannelStores,
  actor: Actor,
  { label, ...target }: NewWebPushSubscription,
): Promise<Outcome<{ readonly id: string }>> {
  const id = idOf(target.endpoint);
  return await changeWithAudit(database, actor, 'viewer', async (client) => {
    const { rowCount } = await client.query(
      `INSERT INTO push_subscriptions (id, account_id, sealed, label)
       SELECT $2, id, $3, $4 FROM accounts WHERE 'operator:' || handle = $1
       ON CONFLICT (id) DO UPDATE SET account_id = excluded.account_id, sealed = excluded.sealed, label = excluded.label`,
      [actor.name, id, keyRing.seal(JSON.stringify(target), sealContextOf(id)), label],
    );
    if (rowCount === 0) return errorOutcome('forbidden', 'this requires a user account, not an API token');
    return successResult({
      result: { id },
      audit: [{ action: 'push.add', subject: `push:${id}`, before: null, after: { label } }],
    });
  });
}

export async function removePushTarget({ database }: DatabaseStore, actor: Actor, id: string): Promise<Outcome<null>> {
  return await changeWithAudit(database, actor, 'viewer', async (client) => {
    const { rows } = await client.query<{ label: string }>(
      `DELETE FROM push_subscriptions WHERE ${IS_OWN_ACCOUNT} AND id = $2 RETURNING label`,
      [actor.name, id],
    );
    const [removed] = rows;
    if (removed === undefined) return errorOutcome('not-found', `you have no browser with the id ${id}`);
    return successResult({
      result: null,
      audit: [{ action: 'push.remove', subject: `push:${id}`, before: { ...removed }, after: null }],
    });
  });
}
