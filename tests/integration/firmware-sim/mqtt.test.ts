import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connectAsync } from 'mqtt';
import { mqttTopics } from '../../../contracts/protocol/mqtt-topics.ts';
import { MqttTransport } from '../../../firmware-sim/transport/mqtt-transport.ts';
import { startMosquitto } from '../../support/mosquitto.ts';
import { runSimulator } from '../../support/simulator-run.ts';

const RECEIPT_DEADLINE_MS = 30_000;

for (const [transport, encoding] of [
  ['mqtt', 'cose'],
  ['both', 'jws'],
] as const) {
  test(`devices by ${transport} with ${encoding} envelopes deliver everything, and replays of theirs are refused`, async () => {
    await using broker = await startMosquitto();
    const route = ['--transport', transport, '--encoding', encoding, '--mqtt-url', broker.url];
    const args = ['--devices', '4', '--duration', '5', '--pack', '10', '--attack', 'replay', ...route];
    const { exitCode, summary, admitted, lines } = await runSimulator(args, {
      MQTT_URL: broker.url,
      TELLTALE_INGEST_MQTT_CONNECTIONS: '4',
    });
    assert.equal(exitCode, 0, lines.join('\n'));
    // The victim of the replay sends beside the four devices.
    assert.ok(summary.packs_accepted >= 4 * 5);
    assert.equal(admitted, summary.honest_sent);
    assert.ok((summary.by_code['replay-detected'] ?? 0) > 0);
  });
}

test('a device that sends before it is connected gets the receipt, however quickly that comes', async () => {
  await using broker = await startMosquitto();
  const platform = await connectAsync(broker.url, { protocolVersion: 5 });
  await using _platform = { [Symbol.asyncDispose]: () => platform.endAsync(true) };
  platform.on('message', (_topic, deviceId) => {
    platform.publish(mqttTopics.receipts(deviceId.toString()), '{"nonce":"1","status":202,"accepted":1}');
  });
  await platform.subscribeAsync(mqttTopics.telemetry('+'));
  for (let index = 0; index < 20; index += 1) {
    const id = `dev-${index}`;
    using transport = new MqttTransport(new URL(broker.url), { id, api_key: 'any' }, RECEIPT_DEADLINE_MS);
    const envelope = { nonce: 1, createdS: 0, headers: {}, content: Buffer.from(id) };
    const delivery = await transport.deliver(envelope, new AbortController().signal);
    assert.equal(delivery.kind, 'accepted', id);
  }
});
