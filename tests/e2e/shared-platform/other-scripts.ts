import assert from 'node:assert/strict';
import { waitForProjection } from '../../../cli/stores/with-stores.ts';
import type { Alert } from '../../../contracts/api/alerts.ts';
import type { Report } from '../../../contracts/api/records.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { publish } from '../../../testbed/stack/gateway-site.ts';
import { eventually } from '../../support/eventually.ts';
import type { ApiClient } from '../../support/compat/api-client.ts';
import { addGateway } from '../../support/gateway-platform.ts';
import { HookReceiver, jsonOf } from '../../support/hook-receiver.ts';
import { startMosquitto } from '../../support/mosquitto.ts';
import type { TestPlatform } from '../../support/platform.ts';

const METRIC = '7783226f';
const LEAK_ENTITY = { name: '漏水', state_topic: 'basin/state', device: { identifiers: ['basin'] } };

export async function followNamesInOtherScripts(platform: TestPlatform, admin: ApiClient): Promise<void> {
  await using broker = await startMosquitto();
  await using phone = await new HookReceiver().start();
  await using world = await addGateway(platform, 'flat', ['--mqtt', broker.url]);
  const { database, site, post } = world;
  await using routes = new AsyncDisposableStack();
  for (const language of ['en', 'es']) {
    const url = `${phone.url}/${language}`;
    await admin.call('POST', '/channels', { id: language, name: language, kind: 'webhook', preset: 'ntfy', url });
    await admin.call('POST', '/routes', { id: language, channels: [language], language });
    routes.defer(() => admin.call('DELETE', `/routes/${language}`));
  }
  const saveLimit = async (limit: object): Promise<void> => {
    await admin.call('PUT', '/limits', limit);
    const { rows } = await database.query<{ version: string }>('SELECT version::text FROM registry_state');
    await waitForProjection(platform.stores.redisUrl, rows[0]!.version);
  };
  const messages = () => phone.posts.map(jsonOf).map(({ title, message }) => [title, message].join('\n'));
  const untilSent = (pattern: RegExp) => eventually(() => assert.match(messages().join('\n\n'), pattern));
  const sendTemperature = (value: number) => post('/sensors/cooler', JSON.stringify({ температура: value }));

  // ESPHome writes an underscore for each character that an object id cannot have.
  await publish(broker.url, [['homeassistant/binary_sensor/basin/__/config', LEAK_ENTITY]]);
  await sendTemperature(4);
  const leak = await eventually(async () => {
    await publish(broker.url, [[LEAK_ENTITY.state_topic, 'OFF']]);
    const basin = (await site.details()).sensors.find(({ sensor }) => sensor === 'basin');
    return basin?.values[0]?.metric ?? assert.fail('the entity has no value');
  });
  await site.adopt([{ sensor: 'cooler' }, { sensor: 'basin' }], () => Promise.resolve());
  await saveLimit({ metric: METRIC, device: 'cooler', above: 8 });
  await sendTemperature(14);
  await untilSent(/cooler: температура 14\n.*\nAlert: температура too high/);
  await untilSent(/cooler: температура 14\n.*\nAlerta: температура por encima del límite/);

  await Promise.all([site.kill9(), platform.stop('worker'), platform.stop('notifier')]);
  await Promise.all([site.start(), platform.start('worker'), platform.start('notifier')]);
  await saveLimit({ metric: leak, state: 'on' });
  await sendTemperature(4);
  await untilSent(/cooler: температура back to 4/);
  await publish(broker.url, [[LEAK_ENTITY.state_topic, 'ON']]);
  await untilSent(/basin: 漏水 on since .*\nSeverity/);
  assert.doesNotMatch(messages().join('\n'), new RegExp(`${METRIC}|${leak}`, 'i'));

  await eventually(async () => {
    const { items } = await admin.call<{ items: Alert[] }>('GET', '/alerts');
    const own = items.filter(({ device }) => device?.id === 'cooler' || device?.id === 'basin');
    assert.deepEqual(
      own.map(({ headline, excursion }) => [headline, excursion?.labels]),
      [
        ['漏水 alarm', { [leak]: '漏水' }],
        ['температура too high', { [METRIC]: 'температура' }],
      ],
    );
  });
  const [from, to] = [Date.now() - DAY_MS, Date.now()].map((ms) => new Date(ms).toISOString().slice(0, 10));
  const report = await admin.call<Report>('GET', `/readings/report?device=cooler&from=${from}&to=${to}`);
  assert.deepEqual(report.devices[0]?.labels, { [METRIC]: 'температура' });
}
