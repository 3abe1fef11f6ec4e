import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fcmTopic } from '../../../clients/js/src/index.ts';
import { newChannelSchema } from '../../../contracts/operations/channels.ts';
import { newRouteSchema } from '../../../contracts/operations/routes.ts';
import { placeInputSchema } from '../../../contracts/operations/places.ts';
import { newEmailSubscriptionSchema } from '../../../contracts/operations/subscriptions.ts';
import { addChannel } from '../../../control/notifications/channels/change-channels.ts';
import { listDeliveries } from '../../../control/notifications/deliveries/deliveries.ts';
import { addPlace } from '../../../control/alerting/places/change-places.ts';
import { addRoute } from '../../../control/notifications/routes/change-routes.ts';
import { findRoute } from '../../../control/notifications/routes/list-routes.ts';
import {
  confirmSubscription,
  requestEmailSubscription,
} from '../../../control/notifications/subscribers/subscriptions.ts';
import { EPICENTRE, quorumOf, storeQuorums } from '../../../testbed/alerts/quorums.ts';
import { FcmModel, fcmProvider } from '../../support/channels/fcm.ts';
import { startProvider } from '../../support/channels/providers.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { DEVICE_DATA, PUEBLA_ZONE } from '../../support/earthquakes.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver, jsonOf } from '../../support/hook-receiver.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { partOf } from '../../support/mail-parts.ts';
import { openNotifying } from '../../support/notifying.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';

test('a growing earthquake reaches a zone without sensors, its staff, subscribers and phone apps, each from their intensity', async () => {
  await using receiver = await new HookReceiver().start();
  await using server = await new MailServer().start();
  const fcm = new FcmModel();
  await using google = await startProvider(fcmProvider, fcm);
  await using platform = await openNotifying();
  const { database } = platform.stores;
  await storeQuorums(database);
  await database.query(
    `INSERT INTO zones (id, name, area, registry_version) VALUES ('puebla', 'Puebla', ST_SetSRID(ST_GeomFromGeoJSON($1), 4326), 1)`,
    [JSON.stringify(PUEBLA_ZONE)],
  );
  const position = { type: 'Point', coordinates: [-98.2, 19.04] };
  valueOf(await addPlace(platform.stores, ADMIN, placeInputSchema.parse({ name: 'Old town', lat: 19.04, lon: -98.2 })));
  await platform.addMailChannel(server.port);
  const zoneAdmin = { ...ADMIN, zones: ['puebla'] };
  valueOf(
    await addChannel(
      platform.accounts,
      zoneAdmin,
      newChannelSchema.parse({ kind: 'webhook', name: 'Siren', url: receiver.url }),
    ),
  );
  await platform.addPerson('ana', { zones: ['puebla'] });
  await platform.addRoute({ id: 'staff', to: { people: ['ana'] }, channels: ['mail'] });
  await platform.addRoute({ id: 'siren', zones: ['puebla'], min_intensity: 4, channels: ['siren'] });
  await platform.addChannel({ name: 'App', ...fcmProvider.channel(google.url) });
  await platform.addRoute({ id: 'app', zones: ['puebla'], channels: ['app'] });
  await platform.startNotifier();
  const takeMail = async (name: string): Promise<string> =>
    await eventually(() => {
      const index = server.mails.findIndex(({ recipients }) => recipients.includes(`${name}@example.org`));
      assert.notEqual(index, -1, `no email to ${name}`);
      return partOf(server.mails.splice(index, 1)[0]!, 'text/plain');
    });
  const area = { email: 'eva@example.org', position, radius_km: 5, min_intensity: 4, time_zone: 'UTC' };
  valueOf(await requestEmailSubscription(platform.accounts, newEmailSubscriptionSchema.parse(area), null));
  const request = await takeMail('eva');
  assert.match(request, /^Earthquakes near Old town.*when light shaking \(IV\) or more is expected in Old town\./s);
  assert.deepEqual(
    valueOf(await confirmSubscription(platform.accounts, /#confirm=(\S+)/.exec(request)?.[1] ?? '', null)),
    { place: 'Old town', radius_km: 5, min_intensity: 4 },
  );

  const { evidence, ...quake } = quorumOf('earthquake', 'quake');
  assert.ok(evidence);
  const estimate = (magnitude: number, intensity: number) => {
    const shaking = { ...shakingOfMagnitude(EPICENTRE, magnitude), warned_zones: [{ zone: 'puebla', intensity }] };
    return { ...quake, evidence: { ...evidence, shaking } };
  };
  await platform.tell('raised', estimate(6.5, 3.3));
  const first = await takeMail('ana');
  assert.match(first, /M6\.5 \(estimated\)\. Weak shaking expected in Puebla in \d+ s \(at .*\r\n.* in Old town in/);
  assert.doesNotMatch(first, /#take|Home of/);

  await platform.tell('updated', estimate(7.2, 4.1));
  assert.match(await takeMail('ana'), /Light shaking expected in Puebla/);
  assert.match(await takeMail('eva'), /\nLight shaking expected in Old town in/);
  const body = JSON.stringify(jsonOf(await eventually(() => receiver.posts[0] ?? assert.fail('no request'))));
  assert.match(body, /"type":"alert.raised".*"version":2.*"warned_only":true.*"magnitude":7.2,"intensity":4\./);
  assert.doesNotMatch(body, DEVICE_DATA);
  assert.deepEqual([server.mails.length, receiver.posts.length], [0, 1]);

  await platform.append('updated', estimate(8.1, 5.1));
  assert.match(await takeMail('eva'), /Moderate shaking expected in Old town.*\r\nUpdate:/);
  const delivered = async (actor: typeof ADMIN) =>
    valueOf(await listDeliveries(platform.stores, actor, { limit: 20, state: 'delivered' })).items.flatMap(
      ({ alert, route }) => (alert === null || route === 'app' ? [] : [route ?? 'subscriber']),
    );
  const staffAndSiren = ['siren', 'siren', 'staff', 'staff', 'staff'];
  await eventually(async () =>
    assert.deepEqual((await delivered(ADMIN)).sort(), [...staffAndSiren, 'subscriber', 'subscriber']),
  );
  assert.deepEqual((await delivered(zoneAdmin)).sort(), staffAndSiren);

  const shown = (minIntensity: number) =>
    fcm.receivedBy(fcmTopic({ lat: 19.04, lon: -98.2 }, { minIntensity })).map(({ data }) => data['intensity']);
  await eventually(() => assert.deepEqual([shown(3), shown(5), shown(6)], [['3', '4', '5'], ['5'], []]));
  assert.deepEqual(fcm.receivedBy(fcmTopic(EPICENTRE)), [], 'the epicentre is outside the route’s zone');
  assert.doesNotMatch(JSON.stringify(fcm.messages), DEVICE_DATA);

  const listed = async () => {
    const { min_intensity: minIntensity, alerts } = valueOf(await findRoute(platform.stores, zoneAdmin, 'siren'));
    return [minIntensity, alerts];
  };
  await eventually(async () => assert.deepEqual(await listed(), [4, 1]));
  await platform.changeRoute('siren', { min_intensity: 6 });
  assert.deepEqual(await listed(), [6, 0]);
  await platform.changeRoute('siren', { min_intensity: undefined });
  assert.deepEqual(await listed(), [undefined, 1]);
  const pointless = newRouteSchema.parse({ id: 'cold', kinds: ['threshold'], min_intensity: 4, channels: ['mail'] });
  assert.match(JSON.stringify(await addRoute(platform.stores, ADMIN, pointless)), /applies only to earthquakes/);
});
