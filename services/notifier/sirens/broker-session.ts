import { connect as connectTcp, isIP } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type * as Mqtt from 'mqtt';
import type { ChannelConfigurationOf } from '../../../control/notifications/channels/configuration.ts';
import { lazyPackage } from '../../../platform/lifecycle/lazy-package.ts';
import { parseBrokerUrl } from '../../../platform/mqtt/broker-address.ts';
import { MQTT_CLIENT_DEFAULTS } from '../../../platform/mqtt/client-defaults.ts';
import type { SsrfGuard } from '../../../platform/sending/web/ssrf-guard.ts';

export const loadMqtt = lazyPackage<typeof Mqtt>('mqtt');

const TIMEOUT_MS = 5000;
const KEEPALIVE_S = 10;

export interface BrokerSessionOptions {
  readonly broker: ChannelConfigurationOf<'mqtt'>;
  readonly guard: SsrfGuard;
  /** The same in every notifier process: resuming the session cancels its pending will. */
  readonly clientId: string;
  readonly will: { readonly topic: string; readonly payload: string; readonly delayS: number };
}

/** One MQTT 5 connection. It does not reconnect or queue: a state that is sent late would be wrong. */
export class BrokerSession {
  readonly ready: Promise<unknown>;
  readonly #client: Mqtt.MqttClient;
  readonly #lost: Promise<never>;
  #isLost = false;

  constructor({ broker: { url, user, password, ca }, guard, clientId, will }: BrokerSessionOptions) {
    const { MqttClient } = loadMqtt();
    const { host = '', protocol, port = protocol === 'mqtts' ? 8883 : 1883 } = parseBrokerUrl(url);
    guard.checkHost(host, port);
    const target = { host, port, lookup: guard.lookupFor(port) };
    const socket =
      protocol === 'mqtts'
        ? connectTls({ ...target, ...(isIP(host) === 0 && { servername: host }), ...(ca && { ca }) })
        : connectTcp(target);
    socket.once('connect', () => guard.checkPeer(socket));
    const { topic, payload, delayS } = will;
    const client = new MqttClient(() => socket.setNoDelay(), {
      ...MQTT_CLIENT_DEFAULTS,
      clientId,
      protocolVersion: 5,
      clean: false,
      reconnectPeriod: 0,
      keepalive: KEEPALIVE_S,
      ...(user !== null && { username: user }),
      ...(password !== null && { password }),
      properties: { sessionExpiryInterval: 2 * delayS },
      will: { topic, payload, qos: 1, retain: true, properties: { willDelayInterval: delayS } },
    });
    this.#client = client;
    this.#lost = new Promise((_resolve, reject) => {
      const lose = (error: Error): void => {
        reject(error);
        this.close();
      };
      socket.on('error', lose);
      client.on('error', lose).on('close', () => lose(new Error('the connection was closed')));
    });
    this.ready = this.#orLost(new Promise((resolve) => client.once('connect', resolve)));
    this.ready.catch(() => undefined);
  }

  get isLost(): boolean {
    return this.#isLost;
  }

  /** Publishes a retained message; an empty payload removes it. */
  async retain(topic: string, payload: string, expiryS?: number): Promise<void> {
    const properties = expiryS === undefined ? {} : { messageExpiryInterval: expiryS };
    await this.#orLost(this.#client.publishAsync(topic, payload, { qos: 1, retain: true, properties }));
  }

  /** Retained payloads by topic. Empty if the broker does not allow the subscription. */
  async readRetained(filters: readonly string[]): Promise<ReadonlyMap<string, string>> {
    const retained = new Map<string, string>();
    const collect = (topic: string, payload: Buffer, { retain }: { readonly retain: boolean }): void => {
      if (retain) retained.set(topic, payload.toString());
    };
    this.#client.on('message', collect);
    await this.#subscribe(filters);
    // Retained messages follow the SUBACK, so one more round trip marks their end.
    await this.#orLost(this.#client.unsubscribeAsync([...filters])).finally(() => this.#client.off('message', collect));
    return retained;
  }

  async listen(topic: string, onMessage: (payload: string) => void): Promise<void> {
    this.#client.on('message', (from, payload) => from === topic && onMessage(payload.toString()));
    await this.#subscribe([topic]);
  }

  /** Disconnects in order, which discards the will. */
  async end(): Promise<void> {
    await this.#orLost(this.#client.endAsync()).catch(() => undefined);
    this.close();
  }

  /** Drops the connection, so that the broker publishes the will unless the session is resumed in time. */
  close(): void {
    if (this.#isLost) return;
    this.#isLost = true;
    this.#client.end(true);
  }

  async #subscribe(filters: readonly string[]): Promise<void> {
    await this.#orLost(this.#client.subscribeAsync([...filters]).catch(() => undefined));
  }

  async #orLost<T>(request: Promise<T>): Promise<T> {
    const timer = setTimeout(() => this.#client.emit('error', new Error('timeout')), TIMEOUT_MS).unref();
    return await Promise.race([request, this.#lost]).finally(() => clearTimeout(timer));
  }
}
