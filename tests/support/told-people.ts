import { newAccountSchema } from '../../contracts/operations/account.ts';
import { newChannelSchema } from '../../contracts/operations/channels.ts';
import { newDrillSchema } from '../../contracts/operations/drills.ts';
import { newRouteSchema } from '../../contracts/operations/routes.ts';
import { addAccount } from '../../control/identity/accounts/register-account.ts';
import { changeAccount } from '../../control/identity/accounts/change-account.ts';
import { addChannel } from '../../control/notifications/channels/change-channels.ts';
import { addPushTarget } from '../../control/notifications/channels/push-subscriptions.ts';
import type { ChannelStores } from '../../control/notifications/channels/stored-channel.ts';
import { createDrillReceiptToken } from '../../control/notifications/drills/receipts.ts';
import { startDrill } from '../../control/notifications/drills/start-drill.ts';
import { addRoute } from '../../control/notifications/routes/change-routes.ts';
import { createOptOutToken } from '../../control/notifications/routes/email-opt-out.ts';
import { ADMIN, valueOf } from '../../testbed/registry/control.ts';

export const PUSH_KEYS = { p256dh: 'B'.repeat(87), auth: 'a'.repeat(22) };

/**
 * A channel, and of the zones `north` and `south` each a route, a message and a drill: without a notifier, all of it waits. Puts their ids
 * into `made`, which has the alerts of the zones and the account `viewer` of the north.
 */
export async function tellPeople(stores: ChannelStores, made: Map<string, string>): Promise<void> {
  const server = { kind: 'email', id: 'mail', name: 'Mail', host: 'smtp.example.org', from: 'alerts@example.org' };
  valueOf(await addChannel(stores, ADMIN, newChannelSchema.parse(server)));
  valueOf(await addChannel(stores, ADMIN, newChannelSchema.parse({ ...server, id: 'spare' })));
  const siren = { kind: 'webhook', id: 'siren', name: 'Siren', url: 'https://siren.example.org' };
  valueOf(await addChannel(stores, ADMIN, newChannelSchema.parse(siren)));
  const southerner = { handle: 'southerner', email: 'southerner@example.org', zones: ['south'] };
  valueOf(await addAccount(stores, ADMIN, newAccountSchema.parse(southerner)));
  valueOf(await addAccount(stores, ADMIN, newAccountSchema.parse({ handle: 'northerner', zones: ['north'] })));
  valueOf(await changeAccount(stores, ADMIN, 'viewer', { email: 'viewer@example.org' }));
  for (const [zone, handle] of [
    ['north', 'viewer'],
    ['south', 'southerner'],
  ] as const) {
    const to = { to: { people: [handle] }, channels: ['mail'] };
    valueOf(await addRoute(stores, ADMIN, newRouteSchema.parse({ id: `to-${zone}`, zones: [zone], ...to })));
    const drill = newDrillSchema.parse({ name: 'Drill', ...to, time_zone: 'UTC', at_night: true });
    const { id } = valueOf(await startDrill(stores, ADMIN, drill));
    made.set(`${zone}-drill`, id);
    const { rows } = await stores.database.query<{ id: string; purpose: string }>(
      `INSERT INTO deliveries (id, purpose, alert_id, alert_version, kind, severity, route_id, channel_id, recipient, state)
       VALUES (gen_random_uuid(), 'alert', $1, 1, 'raised', 'Severe', $2, 'mail', 'channel', 'failed') RETURNING id, purpose`,
      [made.get(`${zone}-alert`), `to-${zone}`],
    );
    made.set(`${zone}-delivery`, rows[0]?.id ?? '');
  }
  const { rows } = await stores.database.query<{ id: string }>(`SELECT id FROM deliveries WHERE about->>'drill' = $1`, [
    made.get('north-drill'),
  ]);
  made.set('receipt', createDrillReceiptToken(stores.keyRing, rows[0]?.id ?? ''));
  const { rows: people } = await stores.database.query<{ id: string }>(
    `SELECT id FROM accounts WHERE handle = 'viewer'`,
  );
  made.set('mail-token', createOptOutToken(stores.keyRing, 'to-north', people[0]?.id ?? '', null));
  const viewer = { ...ADMIN, name: 'operator:viewer', via: 'api' } as const;
  const target = { endpoint: 'https://push.example.org/1', keys: PUSH_KEYS, label: 'Phone' };
  made.set('push', valueOf(await addPushTarget(stores, viewer, target)).id);
}
