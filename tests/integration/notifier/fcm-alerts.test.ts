import assert from 'node:assert/strict';
import { test } from 'node:test';
import { channelUpdateSchema } from '../../../contracts/operations/channels.ts';
import { acknowledgeAlert } from '../../../control/alerting/alerts/operate-alerts.ts';
import { sendTestNotification } from '../../../control/notifications/channels/send-test.ts';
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

test('the topic for other alerts cannot be one that residents join, or a condition', () => {
  for (const topic of ['quake-en-3-212-163', "a' in topics || 'b", ''])
    assert.equal(channelUpdateSchema.safeParse({ alert_topic: topic }).success, false, topic);
});
