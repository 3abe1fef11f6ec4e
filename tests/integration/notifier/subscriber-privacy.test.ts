import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { publicStatusPageSchema } from '../../../contracts/api/public.ts';
import { drawMapSvg } from '../../../services/notifier/map/draw-map.ts';
import { svgToPng } from '../../../services/notifier/map/paint.ts';
import { quorumOf, storeQuorums } from '../../../testbed/alerts/quorums.ts';
import { DEVICE_DATA, projectQuorums } from '../../support/earthquakes.ts';
import { eventually } from '../../support/eventually.ts';
import { MailServer, type ReceivedMail } from '../../../testbed/stack/mail-server.ts';
import { headerOf, partOf } from '../../support/mail-parts.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

let platform: Notifying;
let server: MailServer;
let origin: string;
before(async () => {
  platform = await openNotifying();
  server = await new MailServer().start();
  await Promise.all([projectQuorums(platform.stores.redis), storeQuorums(platform.stores.database)]);
  await platform.addMailChannel(server.port, { id: 'mail' });
  await platform.addPerson('ana', { role: 'admin' });
  await platform.addRoute({ id: 'duty', to: { people: ['ana'] }, channels: ['mail'], rules: ['earthquake'] });
  origin = await platform.startApi();
  await platform.startNotifier({ TELLTALE_NOTIFIER_MAP_WAIT_MS: '60000' });
});
after(async () => {
  await platform[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

async function takeMail(name: string): Promise<ReceivedMail> {
  return await eventually(() => {
    const index = server.mails.findIndex(({ recipients }) => recipients.includes(`${name}@example.org`));
    assert.notEqual(index, -1, `no email to ${name}`);
    return server.mails.splice(index, 1)[0]!;
  });
}

async function post(path: string, body: object): Promise<void> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${origin}${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
  assert.ok(response.ok, await response.text());
}

async function subscribe(name: string, coordinates = [-98.41, 16.69]) {
  await post('/v1/public/subscriptions', {
    email: `${name}@example.org`,
    place: 'you. Call 555-0100',
    time_zone: 'UTC',
    radius_km: 50,
    position: { type: 'Point', coordinates },
  });
  const mail = await takeMail(name);
  return { mail, token: /#confirm=(\S+)/.exec(partOf(mail, 'text/plain'))?.[1] ?? '' };
}

const textOf = (mail: ReceivedMail): string =>
  [headerOf(mail, 'subject'), partOf(mail, 'text/plain'), partOf(mail, 'text/html')].join();

test('the server names the place of a subscription, whatever text the request contains', async () => {
  for (const [name, coordinates, subject] of [
    ['town', [-98.41, 16.69], /^Earthquakes near Ometepec$/],
    ['country', [-98.5, 16.55], /^Earthquakes near a place \d+ km from Ometepec$/],
    ['ocean', [-130, 5], /^Earthquakes near 5.00, -130.00$/],
  ] as const) {
    const { mail } = await subscribe(name, [...coordinates]);
    assert.match(headerOf(mail, 'subject'), subject);
    assert.doesNotMatch(textOf(mail), /555-0100/);
  }
});

test('a subscriber gets only earthquakes, with no device in the text or on the map, while an admin sees devices', async () => {
  await post('/v1/public/subscriptions/confirmation', { token: (await subscribe('eva')).token });
  await platform.tell('raised', quorumOf('gunshot', 'shot'));
  await platform.tell('raised', quorumOf('earthquake', 'quake'));
  const [admin, subscriber] = [await takeMail('ana'), await takeMail('eva')];
  assert.match(textOf(admin), /Home of south-family/);
  assert.doesNotMatch(textOf(subscriber), DEVICE_DATA);
  assert.doesNotMatch(textOf(subscriber), /m\/s²/);
  assert.match(headerOf(subscriber, 'subject'), /^Earthquake near Ometepec/);

  const wave = await eventually(async () => {
    const [alert] = publicStatusPageSchema.parse(await (await fetch(`${origin}/v1/public`)).json()).alerts;
    assert.ok(alert?.wave, 'the page has no earthquake');
    return alert.wave;
  });
  const [lon, lat] = wave.origin.coordinates;
  const request = { centre: { lat, lon }, isEpicentre: true, footprints: [], votes: [], named: [] };
  const publicMap = (await svgToPng(drawMapSvg(request))).toString('base64');
  const hasPublicMap = ({ source }: ReceivedMail): boolean => source.replace(/\s/g, '').includes(publicMap);
  assert.deepEqual([admin, subscriber].map(hasPublicMap), [false, true]);
  await eventually(async () => {
    assert.equal((await platform.stores.database.query(`SELECT FROM deliveries WHERE state = 'waiting'`)).rowCount, 0);
  });
  assert.equal(server.mails.length, 0);
});

test('one-click unsubscribe accepts both form encodings of RFC 8058, and no other route does', async () => {
  const count = async () => (await platform.stores.database.query('SELECT FROM subscribers')).rowCount;
  const before = await count();
  for (const body of [new URLSearchParams(), new FormData()]) {
    body.set('List-Unsubscribe', 'One-Click');
    const { token } = await subscribe('leaving');
    assert.equal((await fetch(`${origin}/leave/${token}`, { method: 'POST', body })).status, 204);
    assert.equal(await count(), before);
    assert.equal((await fetch(`${origin}/v1/public/subscriptions`, { method: 'POST', body })).status, 415);
  }
});
