import assert from 'node:assert/strict';
import { test } from 'node:test';
import { waitForProjection } from '../../cli/stores/with-stores.ts';
import type { Alert } from '../../contracts/api/alerts.ts';
import type { Report } from '../../contracts/api/records.ts';
import { DAY_MS } from '../../core/time/units.ts';
import { publish } from '../../testbed/stack/gateway-site.ts';
import { eventually } from '../support/eventually.ts';
import { addGatewayAndApi } from '../support/gateway-platform.ts';
import { HookReceiver, jsonOf } from '../support/hook-receiver.ts';
import { startMosquitto } from '../support/mosquitto.ts';
import { startPlatform } from '../support/platform.ts';

const METRIC = '7783226f';
const LEAK_ENTITY = { name: '漏水', state_topic: 'sink/state', device: { identifiers: ['sink'] } };

test('a value with a name in another script is readable from its first alert on, and after a restart', async () => {
  await using broker = await startMosquitto();
  await using phone = await new HookReceiver().start();
  await using platform = await startPlatform({ TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1' });
  await using world = await addGatewayAndApi(platform, ['--mqtt', broker.url]);
  const { admin, database, site, post } = world;
  for (const language of ['en', 'es']) {
    const url = `${phone.url}/${language}`;
    await admin.call('POST', '/channels', { id: language, name: language, kind: 'webhook', preset: 'ntfy', url });
    await admin.call('POST', '/routes', { id: language, channels: [language], language });
  }
  const saveLimit = async (limit: object): Promise<void> => {
    await admin.call('PUT', '/limits', limit);
    const { rows } = await database.query<{ version: string }>('SELECT version::text FROM registry_state');
    await waitForProjection(platform.stores.redisUrl, rows[0]!.version);
  };
  const messages = () => phone.posts.map(jsonOf).map(({ title, message }) => [title, message].join('\n'));
  const untilSent = (pattern: RegExp) => eventually(() => assert.match(messages().join('\n\n'), pattern));
  const sendTemperature = (value: number) => post('/sensors/fridge', JSON.stringify({ температура: value }));

  // ESPHome writes an underscore for each character that an object id cannot have.
  await publish(broker.url, [['homeassistant/binary_sensor/sink/__/config', LEAK_ENTITY]]);
  await sendTemperature(4);
  const leak = await eventually(async () => {
    await publish(broker.url, [[LEAK_ENTITY.state_topic, 'OFF']]);
    const sink = (await site.details()).sensors.find(({ sensor }) => sensor === 'sink');
    return sink?.values[0]?.metric ?? assert.fail('the entity has no value');
  });
  await site.adopt([{ sensor: 'fridge' }, { sensor: 'sink' }], () => Promise.resolve());
  await saveLimit({ metric: METRIC, device: 'fridge', above: 8 });
  await sendTemperature(14);
  await untilSent(/fridge: температура 14\n.*\nAlert: температура too high/);
  await untilSent(/fridge: температура 14\n.*\nAlerta: температура por encima del límite/);

  await Promise.all([site.kill9(), platform.stop('worker'), platform.stop('notifier')]);
  await Promise.all([site.start(), platform.start('worker'), platform.start('notifier')]);
  await saveLimit({ metric: leak, state: 'on' });
  await sendTemperature(4);
  await untilSent(/fridge: температура back to 4/);
  await publish(broker.url, [[LEAK_ENTITY.state_topic, 'ON']]);
  await untilSent(/sink: 漏水 on since .*\nSeverity/);
  assert.doesNotMatch(messages().join('\n'), new RegExp(`${METRIC}|${leak}`, 'i'));

  await eventually(async () => {
    const { items } = await admin.call<{ items: Alert[] }>('GET', '/alerts');
    assert.deepEqual(
      items.map(({ headline, excursion }) => [headline, excursion?.labels]),
      [
        ['漏水 alarm', { [leak]: '漏水' }],
        ['температура too high', { [METRIC]: 'температура' }],
      ],
    );
  });
  const [from, to] = [Date.now() - DAY_MS, Date.now()].map((ms) => new Date(ms).toISOString().slice(0, 10));
  const report = await admin.call<Report>('GET', `/readings/report?device=fridge&from=${from}&to=${to}`);
  assert.deepEqual(report.devices[0]?.labels, { [METRIC]: 'температура' });
});
