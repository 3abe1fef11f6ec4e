import { connect } from 'node:net';
import { generate, parser, type Packet } from 'mqtt-packet';
import { parseBrokerUrl } from '../../platform/mqtt/broker-address.ts';
import { mqttTopics, mqttReceiptSchema } from '../../contracts/protocol/mqtt-topics.ts';
import type { Connect } from './http-connection.ts';

const MQTT_5 = { protocolVersion: 5 };
const KEEP_ALIVE_S = 600;
const PORT = 1883;
const PUBACK = 0x40;
/** Number of MQTT packet ids; far more than are ever in flight. */
const IDS = 65_535;

/** Encodes a PUBLISH packet ahead of time, as the HTTP load does with its requests. */
export function encodePublish(topic: string, payload: Buffer, index: number): Buffer {
  return generate(
    { cmd: 'publish', topic, payload, qos: 1, messageId: (index % IDS) + 1, dup: false, retain: false },
    MQTT_5,
  );
}

/**
 * Low-overhead MQTT clients, which send the output of `encodePublish` and take receipts as replies. Receipts are
 * matched in send order, so latencies are approximate if `maxInFlight` is above 1.
 */
export function overMqtt(url: string, deviceIdsOf: (index: number) => readonly string[], maxInFlight: number): Connect {
  const { host, port = PORT, username, password } = parseBrokerUrl(url);
  return (index, events) => {
    const socket = connect({ port, ...(host !== undefined && { host }), noDelay: true });
    const send = (packet: Packet) => socket.write(generate(packet, MQTT_5));
    const sentAtMs: number[] = [];
    const abort = (): void => {
      if (socket.writableEnded) return;
      socket.end(generate({ cmd: 'disconnect' }, MQTT_5));
      events.ended?.();
    };
    const resume = (): void => {
      while (sentAtMs.length < maxInFlight) {
        const request = events.next();
        if (request === undefined && sentAtMs.length === 0) abort();
        if (request === undefined || request === 'later') return;
        sentAtMs.push(performance.now());
        socket.write(request);
      }
    };
    const subscribed = new Promise<void>((resolve, reject) => {
      const subscriptions = deviceIdsOf(index).map((id) => ({ topic: mqttTopics.receipts(id), qos: 1 as const }));
      const incoming = parser(MQTT_5).on('error', reject);
      incoming.on('packet', (packet) => {
        if (packet.cmd === 'connack') send({ cmd: 'subscribe', messageId: IDS, subscriptions });
        else if (packet.cmd === 'suback') resolve();
        else if (packet.cmd === 'disconnect') reject(new Error('the broker ended a connection'));
        else if (packet.cmd === 'publish' && !socket.writableEnded) {
          const [id, body] = [packet.messageId, packet.payload.toString()];
          if (id !== undefined) socket.write(Buffer.from([PUBACK, 2, id >> 8, id & 0xff]));
          const { status } = mqttReceiptSchema.parse(JSON.parse(body));
          const nowMs = performance.now();
          events.replied({ status, body }, sentAtMs.shift() ?? nowMs, nowMs);
          resume();
        }
      });
      socket.on('error', reject).on('data', (chunk: Buffer) => {
        socket.cork();
        incoming.parse(chunk);
        socket.uncork();
      });
    });
    const clientId = `load-${index}`;
    send({
      cmd: 'connect',
      protocolId: 'MQTT',
      protocolVersion: 5,
      clean: true,
      clientId,
      keepalive: KEEP_ALIVE_S,
      ...(username !== undefined && { username }),
      ...(typeof password === 'string' && { password: Buffer.from(password) }),
    });
    return { open: () => subscribed, resume, abort };
  };
}
