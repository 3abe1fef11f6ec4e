import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { newEmailSubscriptionSchema } from '../../../contracts/operations/subscriptions.ts';
import {
  confirmSubscription,
  endSubscription,
  requestEmailSubscription,
} from '../../../control/notifications/subscribers/subscriptions.ts';
import { valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { MailServer, type ReceivedMail } from '../../../testbed/stack/mail-server.ts';
import { headerOf, partOf } from '../../support/mail-parts.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

const OMETEPEC = { lat: 16.69, lon: -98.41 };
const TIJUANA = { lat: 32.51, lon: -117.04 };

let platform: Notifying;
let server: MailServer;
before(async () => {
  platform = await openNotifying();
  server = await new MailServer().start();
  // The only mail server has fixed recipients, who must get none of these emails.
  await platform.addMailChannel(server.port, { to: ['townhall@example.org'] });
  await platform.stores.database.query(
    `INSERT INTO devices (id, registry_version, position) VALUES ('coast', 1, ST_SetSRID(ST_MakePoint($1, $2), 4326)), ('border', 1, ST_SetSRID(ST_MakePoint($3, $4), 4326))`,
    [OMETEPEC.lon, OMETEPEC.lat, TIJUANA.lon, TIJUANA.lat],
  );
  await platform.startNotifier();
});
after(async () => {
  await platform[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

async function nextMail(): Promise<ReceivedMail> {
  return await eventually(() => {
    const mail = server.mails.shift();
    assert.ok(mail, 'no mail has come');
    return mail;
  });
}

/** A quorum with a wave, felt at a device next to where it began. */
async function shake(
  device: string,
  { lat, lon }: { readonly lat: number; readonly lon: number },
  subject: string,
  more: { readonly status?: 'Exercise' } = {},
) {
  const timeUs = Date.now() * 1000;
  return await platform.tell('raised', {
    subject,
    rule: 'earthquake',
    rule_kind: 'quorum',
    headline: 'Earthquake',
    position: { lat, lon },
    ...more,
    evidence: {
      rule_version: 1,
      origin: { lat, lon, depth_m: 20_000, time_us: timeUs, error_m: 1000 },
      readings: [{ device, metric: 'x', time_us: timeUs, value: 4 }],
    },
  });
}

test('a stranger confirms, hears of earthquakes there and of none elsewhere, and leaves by one click', async () => {
  const area = { place: 'Acapulco', position: { type: 'Point', coordinates: [-99.88, 16.86] }, radius_km: 100 };
  const wanted = newEmailSubscriptionSchema.parse({
    email: 'eva@example.org',
    time_zone: 'America/Mexico_City',
    ...area,
  });
  valueOf(await requestEmailSubscription(platform.accounts, wanted, null));
  const first = await nextMail();
  assert.deepEqual(first.recipients, ['eva@example.org']);
  assert.match(partOf(first, 'text/plain'), /Earthquakes near Acapulco de Juárez/);
  for (const type of ['text/plain', 'text/html'] as const) assert.match(partOf(first, type), /GeoNames.*CC BY 4\.0/s);
  await shake('coast', OMETEPEC, 'before');
  // A subscriber who confirms in the same millisecond as the alert is warned.
  await delay(2);
  const [, token = ''] = /#confirm=(\S+)/.exec(partOf(first, 'text/plain')) ?? [];
  assert.deepEqual(valueOf(await confirmSubscription(platform.accounts, token, null)), {
    place: 'Acapulco de Juárez',
    radius_km: 100,
  });

  await shake('border', TIJUANA, 'elsewhere');
  await shake('coast', OMETEPEC, 'exercise', { status: 'Exercise' });
  await shake('coast', OMETEPEC, 'there');
  const mail = await nextMail();
  assert.deepEqual(mail.recipients, ['eva@example.org']);
  assert.match(headerOf(mail, 'subject'), /^Earthquake: shaking is possible in Aca/);
  assert.equal(headerOf(mail, 'list-unsubscribe-post'), 'List-Unsubscribe=One-Click');
  const [, leave = ''] = /\/leave\/([^>]+)>/.exec(headerOf(mail, 'list-unsubscribe')) ?? [];
  assert.equal(leave, token);

  valueOf(await endSubscription(platform.accounts, leave, null));
  await shake('coast', OMETEPEC, 'after');
  await eventually(async () => {
    const { rows } = await platform.stores.database.query('SELECT FROM alerts');
    assert.equal(rows.length, 5);
  });
  const { rows } = await platform.stores.database.query(`SELECT FROM deliveries WHERE purpose = 'alert'`);
  assert.equal(rows.length, 1, 'before it was confirmed, elsewhere, of an exercise and afterwards nobody is told');
  assert.equal(server.mails.length, 0);
});
