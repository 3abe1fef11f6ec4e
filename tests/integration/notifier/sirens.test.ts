import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, type AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import { after, before, test } from 'node:test';
import { createServer } from 'node:tls';
import { connectAsync } from 'mqtt';
import { setAlertCause } from '../../../control/alerting/alerts/set-alert-cause.ts';
import { findChannel } from '../../../control/notifications/channels/list-channels.ts';
import { sendTestNotification } from '../../../control/notifications/channels/send-test.ts';
import { findDelivery, listDeliveries } from '../../../control/notifications/deliveries/deliveries.ts';
import { HealthMonitor } from '../../../control/system/health/monitor.ts';
import { toPlatformProblems } from '../../../control/system/health/present.ts';
import { assess } from '../../../core/place-warning/assess.ts';
import { PUBLIC_DRILL_RULE } from '../../../core/residents/audience.ts';
import { parseCidr } from '../../../platform/http/client-address.ts';
import { SsrfGuard } from '../../../platform/sending/web/ssrf-guard.ts';
import { MqttOutput } from '../../../services/notifier/sirens/mqtt-output.ts';
import { EPICENTRE, quorumOf } from '../../../testbed/alerts/quorums.ts';
import { ShellyModel } from '../../support/channels/relays.ts';
import { openCertificates } from '../../support/certificates.ts';
import { channelOf, failureOf } from '../../support/channels/senders.ts';
import { sirenRoute } from '../../support/channels/siren-routes.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver, jsonOf } from '../../support/hook-receiver.ts';
import { startMosquitto, type TestBroker } from '../../support/mosquitto.ts';
import { openNotifying } from '../../support/notifying.ts';

let broker: TestBroker;
before(async () => {
  broker = await startMosquitto();
});
after(() => broker[Symbol.asyncDispose]());

async function subscribe() {
  const client = await connectAsync(broker.url, { protocolVersion: 5, reconnectPeriod: 0 });
  const messages: (readonly [topic: string, payload: string])[] = [];
  client.on('message', (topic, payload) => messages.push([topic, payload.toString()]));
  await client.subscribeAsync('#');
  const on = (pattern: string) => messages.filter(([topic]) => new RegExp(pattern).test(topic)).map(([, text]) => text);
  return {
    client,
    on,
    until: (pattern: string, expected: readonly string[]) => eventually(() => assert.deepEqual(on(pattern), expected)),
    attributes: (route: string) => on(`${route}/attributes`).map((text) => JSON.parse(text) as Record<string, unknown>),
    [Symbol.asyncDispose]: () => client.endAsync(true),
  };
}

function openOutput(id: string, allowed = ['127.0.0.1'], fields: object = {}) {
  const { configuration } = channelOf({ kind: 'mqtt', url: broker.url, ...fields });
  assert.ok(configuration.kind === 'mqtt');
  const guard = new SsrfGuard(allowed.map(parseCidr).filter((network) => network !== undefined));
  const output = new MqttOutput({ id, version: 1, configuration }, guard, 1);
  return Object.assign(output, { [Symbol.dispose]: () => output.close() });
}

function earthquake(subject: string, endsInMs: number) {
  const footprint = {
    ...EPICENTRE,
    rings: [
      { intensity: 6, radius_m: 20_000 },
      { intensity: 3, radius_m: 50_000 },
    ],
  };
  const shaking = { magnitude: 6, source: footprint, sites: [], warned: [footprint], s_wave_m_s: 3500 };
  const origin = { ...EPICENTRE, depth_m: 10_000, time_us: 0, error_m: 2000 };
  const evidence = { rule_version: 1, readings: [], origin, shaking };
  origin.time_us =
    Math.round(
      Date.now() +
        endsInMs -
        assess({ ...evidence, id: '', purpose: 'actual', position: null, beganMs: 0, publishedMs: 0 }, undefined)
          .endsMs,
    ) * 1000;
  return { ...quorumOf('earthquake', subject), evidence };
}

test('sirens in a running notifier', async (t) => {
  await using platform = await openNotifying();
  await using subscriber = await subscribe();
  await using relay = await new HookReceiver().start();
  await using hook = await new HookReceiver().start();
  relay.respond = ({ path }) => ({
    status: 200,
    body: JSON.stringify({ POWER: path.includes('Timed') ? 'ON' : 'OFF' }),
  });
  // Without the health check's reads.
  const commands = () => relay.posts.map(({ path }) => path).filter((path) => !/=(?:Status%202|Power1)$/.test(path));
  await platform.addChannel({ kind: 'mqtt', name: 'Siren', url: broker.url });
  await platform.addChannel({ kind: 'webhook', name: 'Relay', preset: 'tasmota', url: relay.url });
  await platform.addChannel({ kind: 'webhook', name: 'Home', preset: 'home-assistant', url: hook.url });
  await platform.addRoute({ name: 'Town', status: ['Actual'], channels: ['siren', 'relay'], every_channel: true });
  const first = await platform.startNotifier();
  const STATE = 'telltale/siren/town/state';
  await subscriber.until(STATE, ['OFF']);
  // Queued first, because its end takes 10 s.
  valueOf(await sendTestNotification(platform.stores, ADMIN, 'home', undefined, true));
  await eventually(() => assert.equal(hook.posts.length, 1));

  await t.test('two overlapping alerts give one on and one off, across a takeover', async () => {
    const countIs = (count: number) =>
      eventually(() => assert.equal(subscriber.attributes('town').at(-1)?.['alerts'], count));
    const [one, two] = [earthquake('one', 300_000), earthquake('two', 400_000)];
    await platform.tell('raised', one);
    await subscriber.until(STATE, ['OFF', 'ON']);
    const { alert_id: alert } = await platform.tell('raised', two);
    await countIs(2);
    await platform.startNotifier();
    await first.close();
    await platform.tell('cleared', two);
    await platform.tell('cancelled', { ...one, actor: 'operator:ana' });
    await countIs(1);
    assert.deepEqual(new Set(commands()), new Set(['/cm?cmnd=TimedPower1%2060000']));
    // The cleared alert sounds on until its cause says that it was false, and the third one ends by itself.
    await platform.untilStored(await platform.tell('raised', earthquake('three', 1500)));
    valueOf(await setAlertCause(platform.stores, ADMIN, alert, 'False alarm'));
    await subscriber.until(STATE, ['OFF', 'ON', 'OFF']);
    await eventually(() => assert.equal(commands().at(-1), '/cm?cmnd=Power1%20OFF'));
    assert.deepEqual(subscriber.on('siren/availability'), ['online']);
    const [, { status, intensity } = {}] = subscriber.attributes('town');
    assert.deepEqual([status, intensity], ['Actual', 6]);
    await eventually(async () => {
      const { items } = valueOf(await listDeliveries(platform.accounts, ADMIN, { alert, limit: 10 }));
      const delivered = items.filter(({ state }) => state === 'delivered').map(({ channel }) => channel.id);
      assert.deepEqual(new Set(delivered), new Set(['siren', 'relay']));
    });
  });

  await t.test('a public drill sounds the siren, marked as a drill, until it is cancelled', async () => {
    const earlier = subscriber.on(STATE);
    const drill = { ...earthquake('drill', 300_000), rule: PUBLIC_DRILL_RULE, status: 'Exercise' } as const;
    await platform.tell('raised', drill);
    await subscriber.until(STATE, [...earlier, 'ON']);
    const { status, drill: isDrill } = subscriber.attributes('town').at(-1) ?? {};
    assert.deepEqual([status, isDrill], ['Exercise', true]);
    await platform.tell('cancelled', { ...drill, actor: 'operator:ana' });
    await subscriber.until(STATE, [...earlier, 'ON', 'OFF']);
  });

  await t.test('a test is a short on and off, marked as a test', async () => {
    const earlier = subscriber.on(STATE);
    const { delivery } = valueOf(await sendTestNotification(platform.stores, ADMIN, 'siren'));
    await subscriber.until(STATE, [...earlier, 'ON', 'OFF']);
    assert.equal(subscriber.attributes('town').at(-2)?.['status'], 'Test');
    await eventually(async () =>
      assert.equal(valueOf(await findDelivery(platform.accounts, ADMIN, delivery)).state, 'delivered'),
    );
    const { settings, state } = valueOf(await findChannel(platform.accounts, ADMIN, 'siren'));
    assert.deepEqual([settings.url, state], [broker.url, 'well']);
  });

  await t.test('the earthquake test of a webhook has the fields of a real one, and an end', async () => {
    await eventually(() => assert.equal(hook.posts.length, 2), 60_000);
    const [start = {}, end = {}] = hook.posts.map(jsonOf);
    assert.deepEqual(
      [start['status'], start['state'], end['status'], end['state']],
      ['Test', 'active', 'Test', 'cleared'],
    );
    assert.equal(start['alert_id'], end['alert_id']);
    assert.ok(Number(start['intensity']) > 5 && String(start['arrives_at']) < String(start['shaking_ends_at']));
    assert.equal((await sendTestNotification(platform.stores, ADMIN, 'relay', undefined, true)).ok, false);
  });
});

test('the broker switches the siren off when no notifier returns, also for later subscribers', async () => {
  await using subscriber = await subscribe();
  using output = openOutput('dying');
  assert.deepEqual(await output.apply([sirenRoute('town', [{}])]), { ok: true });
  output.close();
  await subscriber.until('dying/town/state', ['ON', 'OFF']);
  await subscriber.until('dying/availability', ['online', 'offline']);
  await using later = await subscribe();
  await later.until('dying/town/state', ['OFF']);
});

test('discovery is repeated when Home Assistant starts, and removed with its route or channel', async () => {
  await using subscriber = await subscribe();
  const [kept, removed] = [sirenRoute('kept'), sirenRoute('removed', [{}])];
  using earlier = openOutput('found');
  await earlier.apply([kept, removed]);
  await subscriber.client.publishAsync('homeassistant/status', 'online', { qos: 1 });
  await eventually(async () => {
    await earlier.apply([kept, removed]);
    assert.equal(subscriber.on('kept/config').length, 2);
  });
  assert.match(subscriber.on('kept/config')[0] ?? '', /"state_topic":"telltale\/found\/kept\/state"/);
  earlier.close();
  using output = openOutput('found');
  await output.apply([kept]);
  await eventually(() => assert.equal(subscriber.on('removed/config').at(-1), ''));
  await output.retire();
  await using later = await subscribe();
  await later.client.publishAsync('marker', 'last');
  await later.until('marker', ['last']);
  assert.deepEqual(later.on('found|kept'), []);
});

test('mqtts trusts only the given CA, and sends the login', async () => {
  await using certificates = await openCertificates();
  await certificates.issue('broker');
  const read = (name: string): string => readFileSync(certificates.path(name), 'utf8');
  let received = '';
  const tls = createServer({ key: read('broker.key'), cert: read('broker.pem') }, (socket) => {
    socket.on('data', (chunk: Buffer) => (received += chunk.toString('latin1')));
    pipeline(socket, connect(Number(new URL(broker.url).port), '127.0.0.1'), socket, () => undefined);
  });
  using _server = { [Symbol.dispose]: () => void tls.close() };
  await once(tls.listen(0, '127.0.0.1'), 'listening');
  const fields = { url: `mqtts://127.0.0.1:${(tls.address() as AddressInfo).port}`, user: 'ana', password: 'secret' };
  using untrusted = openOutput('tls', undefined, fields);
  assert.match(failureOf(await untrusted.apply([])).failure, /certificate .* is not valid/);
  using trusted = openOutput('tls', undefined, { ...fields, ca: read('ca.pem') });
  assert.deepEqual(await trusted.apply([]), { ok: true });
  assert.match(received, /ana..secret/);
});

test('a private or stopped broker is a failure that says why, and the state follows its return', async () => {
  for (const url of [broker.url, broker.url.replace('127.0.0.1', 'localhost')]) {
    using forbidden = openOutput('private', [], { url });
    assert.match(failureOf(await forbidden.apply([])).failure, /TELLTALE_NOTIFIER_ALLOWED_NETWORKS/);
  }
  using output = openOutput('away');
  await output.apply([sirenRoute('town')]);
  await broker.stop();
  await eventually(async () => assert.match(failureOf(await output.apply([])).failure, /does not answer/));
  await broker.restart();
  assert.deepEqual(await output.apply([sirenRoute('town', [{}])]), { ok: true });
  await using subscriber = await subscribe();
  await subscriber.until('away/town/state', ['ON']);
});

test('health names a relay whose password has changed, before any alert needs it', async () => {
  await using platform = await openNotifying();
  await using relay = await new HookReceiver().start();
  relay.respond = new ShellyModel(2).respond;
  const url = `http://admin:old-password@127.0.0.1:${relay.port}`;
  await platform.addChannel({ kind: 'webhook', name: 'Horn', preset: 'shelly', url });
  await platform.addRoute({ name: 'Town', channels: ['horn'] });
  await platform.startNotifier();
  await eventually(async () => {
    const problems = JSON.stringify(toPlatformProblems(await new HealthMonitor(platform.stores).report()));
    assert.match(problems, /Horn.*rejects the login/);
    assert.doesNotMatch(problems, /old-password/);
  });
  assert.deepEqual(new Set(relay.posts.map(({ path }) => path)), new Set(['/relay/0']));
});
