import { randomUUID } from 'node:crypto';
import { newAccountSchema } from '../../../contracts/operations/account.ts';
import { newChannelSchema } from '../../../contracts/operations/channels.ts';
import { newRouteSchema } from '../../../contracts/operations/routes.ts';
import { addAccount } from '../../../control/identity/accounts/add-account.ts';
import { hashEmail } from '../../../control/identity/accounts/stored-account.ts';
import { addChannel } from '../../../control/notifications/channels/change-channels.ts';
import type { ChannelStores } from '../../../control/notifications/channels/stored-channel.ts';
import { addRoute } from '../../../control/notifications/routes/change-routes.ts';
import { subscriberSealContext } from '../../../control/notifications/subscribers/subscriptions.ts';
import { ADMIN, valueOf } from '../../../tests/support/control.ts';
import { EPICENTRE, storeQuorums } from '../../../tests/support/earthquakes.ts';
import type { NotificationReceivers } from './receivers.ts';

export const STAFF_EMAIL = 'duty@example.org';

/** An earthquake rule with its stations, and a route with default settings to each of: staff, a siren, a hanging webhook. */
export async function addTown(stores: ChannelStores, receivers: NotificationReceivers): Promise<void> {
  await storeQuorums(stores.database);
  valueOf(await addAccount(stores, ADMIN, newAccountSchema.parse({ handle: 'duty', email: STAFF_EMAIL, zones: null })));
  const server = { host: '127.0.0.1', port: receivers.mailPort, security: 'none', from: 'alerts@example.org' };
  for (const channel of [
    { kind: 'email', name: 'mail', ...server },
    { kind: 'webhook', name: 'siren', url: `${receivers.webUrl}/siren` },
    { kind: 'webhook', name: 'hanging', url: `${receivers.webUrl}/hanging` },
  ]) {
    valueOf(await addChannel(stores, ADMIN, newChannelSchema.parse(channel)));
    const route = { id: channel.name, to: { people: ['duty'] }, channels: [channel.name] };
    valueOf(await addRoute(stores, ADMIN, newRouteSchema.parse(route)));
  }
}

/** Confirmed subscribers at the epicentre. */
export async function addSubscribers({ database, keyRing }: ChannelStores, count: number): Promise<void> {
  const rows = Array.from({ length: count }, (_, index) => {
    const [id, email] = [randomUUID(), `resident-${index}@example.org`];
    return {
      id,
      sealed: keyRing.seal(email, subscriberSealContext(id)),
      hash: hashEmail(keyRing, email).toString('hex'),
    };
  });
  await database.query(
    `INSERT INTO subscribers (id, email_sealed, email_hash, place, position, radius_m, language, time_zone, confirmed_at)
     SELECT id, sealed, decode(hash, 'hex'), 'Ometepec', ST_SetSRID(ST_MakePoint($2, $3), 4326), 50000, 'en', 'UTC', now()
     FROM json_to_recordset($1) AS s (id uuid, sealed text, hash text)`,
    [JSON.stringify(rows), EPICENTRE.lon, EPICENTRE.lat],
  );
}
