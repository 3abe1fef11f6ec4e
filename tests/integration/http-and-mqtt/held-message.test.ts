import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connectAsync } from 'mqtt';
import { createLogger } from '../../../platform/log/logger.ts';
import { MqttConnection } from '../../../platform/mqtt/mqtt-connection.ts';
import { eventually } from '../../support/eventually.ts';
import { startMosquitto, type TestBroker } from '../../support/mosquitto.ts';

/** Takes messages that find no end before the test says so, as while Redis is away. */
class HoldingReader implements AsyncDisposable {
  readonly asked: string[] = [];
  readonly connection: MqttConnection;
  release: () => void = () => undefined;
  readonly #released = new Promise<void>((resolve) => (this.release = resolve));

  constructor(broker: TestBroker) {
    this.connection = new MqttConnection({
      url: broker.url,
      clientId: 'holding',
      subscription: 'held/#',
      keepAliveS: 1,
      log: createLogger('test', 'silent'),
      onMessage: async (_connection, { payload }) => {
        this.asked.push(Buffer.from(payload).toString());
        await this.#released;
        return true;
      },
    });
    this.connection.start();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.release();
    await this.connection.close();
  }
}

let published = 0;

/** Each with a text of its own. */
async function publish(broker: TestBroker): Promise<string> {
  const client = await connectAsync(broker.url, { protocolVersion: 5 });
  published += 1;
  const payload = String(published);
  await client.publishAsync('held/one', payload, { qos: 1 });
  await client.endAsync();
  return payload;
}

/** The subscription is there a moment after the connection. */
async function holdFirst(broker: TestBroker, reader: HoldingReader): Promise<void> {
  await eventually(async () => {
    if (reader.asked.length === 0) await publish(broker);
    assert.equal(reader.asked.length, 1);
  });
}

async function assertTakesRest(broker: TestBroker, reader: HoldingReader): Promise<void> {
  reader.release();
  const last = await publish(broker);
  await eventually(() => assert.ok(reader.asked.includes(last), 'the last one is not taken'));
  assert.equal(new Set(reader.asked).size, reader.asked.length, `decided twice: ${reader.asked.join(' ')}`);
}

test('a message that is held for several keep-alive intervals is decided once, on the same connection', async () => {
  await using broker = await startMosquitto();
  await using reader = new HoldingReader(broker);
  await holdFirst(broker, reader);
  const untilMs = performance.now() + 4000;
  while (performance.now() < untilMs) {
    assert.ok(reader.connection.connected, 'the connection was given up');
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  assert.equal(reader.asked.length, 1);
  await assertTakesRest(broker, reader);
});

test('a message that is held while the broker restarts comes again, and is not decided again', async () => {
  await using broker = await startMosquitto();
  await using reader = new HoldingReader(broker);
  await holdFirst(broker, reader);
  await broker.stop();
  await eventually(() => assert.ok(!reader.connection.connected, 'still connected'));
  await broker.restart();
  await eventually(() => assert.ok(reader.connection.connected, 'not connected'));
  await assertTakesRest(broker, reader);
});

test('two processes with one client id take turns ever more slowly, and the one that remains takes the messages', async () => {
  await using broker = await startMosquitto();
  await using old = new HoldingReader(broker);
  old.release();
  await eventually(() => assert.ok(old.connection.connected, 'not connected'));
  {
    const startMs = performance.now();
    await using newer = new HoldingReader(broker);
    for (let turn = 0; turn < 5; turn += 1) {
      await eventually(() => assert.ok(newer.connection.connected && !old.connection.connected, 'not taken over'));
      await eventually(() => assert.ok(old.connection.connected && !newer.connection.connected, 'not taken back'));
    }
    // The shortest waits of the two processes add up to 2.3 s. Without a back-off, the longest add up to 0.9 s.
    assert.ok(performance.now() - startMs > 2000, 'sessions were taken back at once');
  }
  await assertTakesRest(broker, old);
});
