import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fcmTopic } from '../../../clients/js/src/index.ts';
import { channelUpdateSchema } from '../../../contracts/operations/channels.ts';
import { acknowledgeAlert } from '../../../control/alerting/alerts/operate-alerts.ts';
import { sendTestNotification } from '../../../control/notifications/channels/send-test.ts';
import { EPICENTRE, storeQuorums } from '../../../testbed/alerts/quorums.ts';
import { earthquakeFields } from '../../../testbed/load/earthquake.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { FcmModel, fcmProvider } from '../../support/channels/fcm.ts';
import { startProvider } from '../../support/channels/providers.ts';
import { eventually } from '../../support/eventually.ts';
import { openNotifying } from '../../support/notifying.ts';

test('an app gets the start, escalation, rise and end of an alert, and nothing that tells what it is about', async () => {
  const fcm = new FcmModel();
  await using google = await startProvider(fcmProvider, fcm);
  await using platform = await openNotifying();
  await platform.addChannel({
    ...fcmProvider.channel(google.url),
    name: 'App',
    alert_topic: 'staff',
    critical_alerts: true,
  });
  await platform.addRoute({ id: 'app', channels: ['app'], escalation: [{ after_s: 3600, channels: ['app'] }] });
  await platform.startNotifier();
  const untilPushes = (count: number) => eventually(() => assert.equal(fcm.receivedBy('staff').length, count));

  const fridge = { rule: 'vaccines', subject: 'fridge-7', headline: 'Insulin is warm' };
  const { alert_id: id } = await platform.tell('raised', { ...fridge, severity: 'Minor' });
  await untilPushes(1);
  await platform.changeRoute('app', { escalation: [{ after_s: 1, channels: ['app'] }] });
  await untilPushes(2);
  await platform.changeRoute('app', { escalation: [], language: 'es' });
  await platform.untilDirectoryIsCurrent();
  valueOf(await acknowledgeAlert(platform.stores, ADMIN, id, {}));
  await platform.tell('updated', { ...fridge, severity: 'Severe' });
  await untilPushes(3);
  await platform.tell('cleared', { ...fridge, severity: 'Severe' });
  await untilPushes(4);
  valueOf(await sendTestNotification(platform.stores, ADMIN, 'app'));
  await untilPushes(5);

  const pushes = fcm.receivedBy('staff');
  assert.deepEqual(
    pushes.map(({ notification, android, apns }) => [
      notification?.title,
      android.notification?.tag,
      android.notification?.channel_id,
      apns.payload.aps['interruption-level'],
    ]),
    [
      ['Alert: Minor', id, 'alerts', 'active'],
      ['Alert: Minor', id, 'alerts', 'active'],
      ['Alerta: Grave', id, 'alerts', 'time-sensitive'],
      ['Alerta finalizada', id, 'alerts-silent', 'passive'],
      ['Test', 'alert-test', 'alerts', 'time-sensitive'],
    ],
  );
  const { sent_ms: _sentMs, ...data } = pushes[3]?.data ?? {};
  assert.deepEqual(data, { alert_id: id, version: '4', state: 'ended', severity: 'Severe', purpose: 'actual' });
  assert.doesNotMatch(JSON.stringify(fcm.messages), /vaccines|fridge|Insulin/);
});

test('after 50 other alerts in a minute, a phone gets an earthquake warning at once', async () => {
  const [recommended, plain] = [new FcmModel(), new FcmModel()];
  await using first = await startProvider(fcmProvider, recommended);
  await using second = await startProvider(fcmProvider, plain);
  await using platform = await openNotifying();
  await storeQuorums(platform.stores.database);
  const app = { alert_topic: 'staff', language: 'en' };
  await platform.addChannel({ ...fcmProvider.channel(first.url), ...app, name: 'Recommended', data_only: true });
  await platform.addChannel({ ...fcmProvider.channel(second.url), ...app, name: 'Plain' });
  await platform.addRoute({ id: 'apps', channels: ['recommended', 'plain'], every_channel: true });
  await platform.startNotifier();

  await platform.tell('raised', { subject: 'fridge-0' });
  for (let number = 1; number < 50; number += 1) await platform.append('raised', { subject: `fridge-${number}` });
  await eventually(() => assert.deepEqual([recommended.messages.length, plain.messages.length], [50, 50]));
  const { alert_id: id } = await platform.append('raised', earthquakeFields(EPICENTRE, 5, Date.now()));
  const onPhone = (fcm: FcmModel) => fcm.receivedBy('staff', fcmTopic(EPICENTRE));
  await eventually(() =>
    assert.deepEqual(
      [recommended, plain].map((fcm) => [onPhone(fcm).length, onPhone(fcm).at(-1)?.data['alert_id']]),
      [
        [51, id],
        [51, id],
      ],
    ),
  );
  // Without `data_only`, Android shows the first 12 alerts and the warning. iOS shows all.
  const shown = onPhone(plain).filter(({ notification }) => notification !== undefined);
  assert.deepEqual([shown.length, shown.at(-1)?.data['alert_id']], [13, id]);
  assert.ok(onPhone(plain).every(({ notification, apns }) => notification ?? apns.payload.aps.alert));
  assert.equal(new Set(plain.receivedBy('staff').map(({ data }) => Object.keys(data).join())).size, 1);
});

test('the topic for other alerts cannot be one that residents join, or a condition', () => {
  for (const topic of ['quake-en-3-212-163', "a' in topics || 'b", ''])
    assert.equal(channelUpdateSchema.safeParse({ alert_topic: topic }).success, false, topic);
});
