import assert from 'node:assert/strict';
import { test } from 'node:test';
import { channelPreviewQuerySchema } from '../../../contracts/api/channel-preview.ts';
import { acknowledgeAlert } from '../../../control/alerting/alerts/operate-alerts.ts';
import { previewMessages } from '../../../control/notifications/channels/preview-messages.ts';
import { sendTestNotification } from '../../../control/notifications/channels/send-test.ts';
import { openSubscriber } from '../../../platform/redis/open-redis.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver, jsonOf } from '../../support/hook-receiver.ts';
import { openNotifying } from '../../support/notifying.ts';

test('the preview is what the phone got for the latest two alerts that the caller may see, or else the test', async () => {
  await using phone = await new HookReceiver().start();
  await using platform = await openNotifying();
  const { database, redis, server, log } = platform.stores;
  await database.query(
    `INSERT INTO devices (id, registry_version, name) VALUES ('f1', 1, 'Fridge'), ('f2', 1, 'Freezer')`,
  );
  await platform.addChannel({ kind: 'webhook', preset: 'ntfy', name: 'Phone', url: `${phone.url}/topic` });
  const locale = { language: 'es', time_zone: 'America/Mexico_City' };
  await platform.addRoute({ channels: ['phone'], acknowledge_by_link: true, all_clear: true, ...locale });
  await platform.startNotifier();

  const stores = { database, redis, openSubscriber: () => openSubscriber({ url: server.url, name: 'test' }, log) };
  const preview = async (query: object = locale, zones: string[] | null = null) =>
    valueOf(await previewMessages(stores, { ...ADMIN, zones }, channelPreviewQuerySchema.parse(query))).messages;
  const previewed = async (...args: Parameters<typeof preview>) =>
    (await preview(...args)).map(({ title, text, can_acknowledge: hasButton }) => ({ title, text, hasButton }));
  const nextOnPhone = async () => {
    const body = jsonOf(await eventually(() => phone.posts.shift() ?? assert.fail('nothing has arrived')));
    return { title: body['title'], text: body['message'], hasButton: 'actions' in body };
  };
  const tell = async (kind: 'raised' | 'updated' | 'cleared', device: string, value: number, more: object = {}) => {
    const atUs = Date.now() * 1000;
    const evidence = { rule_version: 1, limit: 8, readings: [{ device, metric: 'temperature', time_us: atUs, value }] };
    await platform.untilStored(await platform.tell(kind, { subject: device, at_us: atUs, evidence, ...more }));
    return await nextOnPhone();
  };

  valueOf(await sendTestNotification(platform.stores, ADMIN, 'phone'));
  const testMessage = await nextOnPhone();
  assert.deepEqual(await previewed({}), [testMessage]);

  const fridge = await tell('raised', 'f1', 9.5);
  const freezer = await tell('raised', 'f2', 11, { status: 'Exercise', severity: 'Minor' });
  assert.deepEqual(await previewed(), [freezer, fridge]);
  assert.ok(fridge.hasButton);

  const worse = await tell('updated', 'f2', 14, { status: 'Exercise' });
  const { rows } = await database.query<{ id: string }>(`SELECT id FROM alerts WHERE subject = 'f2'`);
  valueOf(await acknowledgeAlert(platform.stores, ADMIN, rows[0]?.id ?? '', {}));
  const allClear = await tell('cleared', 'f1', 5);
  assert.deepEqual(await previewed(), [allClear, worse]);
  assert.deepEqual(
    (await preview()).map(({ severity, is_over: isOver }) => [severity, isOver]),
    [
      ['Severe', true],
      ['Severe', false],
    ],
  );
  assert.deepEqual(await previewed({}, ['elsewhere']), [testMessage]);

  await database.query(`UPDATE alert_transitions SET decided_at = decided_at - interval '5 minutes'`);
  assert.deepEqual((await previewed())[1], worse, 'an old message is not a late one');
});
