import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { generate, parser, type Packet } from 'mqtt-packet';
import { parseBrokerUrl } from '../../../platform/mqtt/broker-address.ts';

const MQTT_5 = { protocolVersion: 5 };
const KEEP_ALIVE_S = 600;
const PORT = 1883;
const PUBACK = 0x40;
/** Number of MQTT packet ids; far more than are ever in flight. */
const IDS = 65_535;

export interface MqttLoadConnectionOptions {
  readonly url: string;
  readonly clientId: string;
  readonly topics: readonly string[];
  readonly onMessage: (payload: string) => void;
}

/** Encodes a PUBLISH packet ahead of time, as the HTTP load does with its requests. */
export function encodePublish(topic: string, payload: Buffer, index: number): Buffer {
  return generate(
    { cmd: 'publish', topic, payload, qos: 1, messageId: (index % IDS) + 1, dup: false, retain: false },
    MQTT_5,
  );
}

/** Low-overhead MQTT connection for load generation. */
export class MqttLoadConnection {
  readonly #socket: Socket;

  private constructor(socket: Socket) {
    this.#socket = socket;
  }

  /** Resolves once the subscriptions are acknowledged. */
  static async open({ url, clientId, topics, onMessage }: MqttLoadConnectionOptions): Promise<MqttLoadConnection> {
    const { host, port = PORT, username, password } = parseBrokerUrl(url);
    const socket = connect({ port, ...(host !== undefined && { host }), noDelay: true });
    await once(socket, 'connect');
    const connection = new MqttLoadConnection(socket);
    await new Promise<void>((resolve, reject) => {
      const incoming = parser(MQTT_5);
      incoming.on('packet', (packet) => {
        if (packet.cmd === 'connack') connection.#subscribe(topics);
        else if (packet.cmd === 'suback') resolve();
        else if (packet.cmd === 'publish') {
          if (packet.messageId !== undefined)
            socket.write(Buffer.from([PUBACK, 2, packet.messageId >> 8, packet.messageId & 0xff]));
          onMessage(packet.payload.toString());
        } else if (packet.cmd === 'disconnect') reject(new Error('the broker ended a connection'));
      });
      incoming.on('error', reject);
      socket.on('data', (chunk) => {
        socket.cork();
        incoming.parse(chunk);
        socket.uncork();
      });
      socket.on('error', reject);
      connection.#send({
        ...{ cmd: 'connect', protocolId: 'MQTT', protocolVersion: 5, clean: true, clientId, keepalive: KEEP_ALIVE_S },
        ...(username !== undefined && { username }),
        ...(typeof password === 'string' && { password: Buffer.from(password) }),
      });
    });
    return connection;
  }

  /** @param packet output of `encodePublish` */
  publish(packet: Buffer): void {
    this.#socket.write(packet);
  }

  end(): void {
    this.#send({ cmd: 'disconnect' });
    this.#socket.end();
  }

  #subscribe(topics: readonly string[]): void {
    const subscriptions = topics.map((topic) => ({ topic, qos: 1 as const }));
    this.#send({ cmd: 'subscribe', messageId: IDS, subscriptions });
  }

  #send(packet: Packet): void {
    this.#socket.write(generate(packet, MQTT_5));
  }
}
