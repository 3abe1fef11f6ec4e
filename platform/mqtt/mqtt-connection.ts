import { connect, type IClientOptions, type IPublishPacket, type MqttClient } from 'mqtt';
import type { Logger } from '../log/logger.ts';
import { parseBrokerUrl } from './broker-address.ts';
import { MQTT_CLIENT_DEFAULTS } from './client-defaults.ts';

export interface MqttMessage {
  readonly topic: string;
  readonly payload: Uint8Array;
}

export interface MqttConnectionOptions {
  readonly url: string;
  /** Must be stable: the broker queues messages for this session while we are disconnected. */
  readonly clientId: string;
  readonly subscription: string;
  /** A filter that a resumed session may have too, and through which it would get each message a second time. */
  readonly staleSubscription?: string | undefined;
  readonly log: Logger;
  readonly keepAliveS?: number;
  /** Resolves to true to acknowledge the message, or to false to leave it with the broker. */
  readonly onMessage: (connection: MqttConnection, message: MqttMessage) => Promise<boolean>;
}

/** How long the broker retains the session after a disconnect. */
const SESSION_EXPIRY_S = 7 * 86_400;
/** Prefetch limit. Kept small, because prefetched messages are stuck if this connection freezes. */
const RECEIVE_MAXIMUM = 8;
/** Short, because a session's messages wait as long. */
const MAX_RECONNECT_WAIT_MS = 2000;
/**
 * A connection that ends sooner does not reset the back-off. Processes with the same client ids, as in a rolling
 * restart, would otherwise take each session from each other many times a second.
 */
const STABLE_AFTER_MS = 5000;
const CONNECT_TIMEOUT_MS = 10_000;
const KEEP_ALIVE_S = 60;

/**
 * Passed to `done` to skip a message without acknowledging it. Reading then continues, which a clean disconnect needs
 * in order to receive the acknowledgements of our own publishes.
 */
const NOT_ACKNOWLEDGED = new Error('left with the broker');

/** A message that is being processed, or was when the connection dropped. */
interface InFlightMessage {
  readonly topic: string;
  readonly payload: Uint8Array;
  readonly isFinal: Promise<boolean>;
}

/** An MQTT 5 connection with a persistent session. Processes one message at a time and acknowledges it afterwards. */
export class MqttConnection {
  readonly #options: MqttConnectionOptions;
  readonly #client: MqttClient;
  #failures = 0;
  #connectedAtMs = Infinity;
  #isLossLogged = false;
  #hasStarted = false;
  #stopping = false;
  /** Number of disconnects so far. */
  #disconnects = 0;
  #inFlight: InFlightMessage | undefined;
  #processing: Promise<unknown> = Promise.resolve();

  constructor(options: MqttConnectionOptions) {
    this.#options = options;
    const clientOptions: IClientOptions = {
      ...MQTT_CLIENT_DEFAULTS,
      ...parseBrokerUrl(options.url),
      clientId: options.clientId,
      protocolVersion: 5,
      clean: false,
      properties: { sessionExpiryInterval: SESSION_EXPIRY_S, receiveMaximum: RECEIVE_MAXIMUM },
      keepalive: options.keepAliveS ?? KEEP_ALIVE_S,
      connectTimeout: CONNECT_TIMEOUT_MS,
      reconnectPeriod: 1,
      // Retry a rejected login: the broker may not have loaded it yet.
      reconnectOnConnackError: true,
      manualConnect: true,
      // The client would skip resubscribing to a resumed session, so `#handleConnect` subscribes instead.
      resubscribe: false,
    };
    this.#client = connect(clientOptions);
    this.#client.on('connect', ({ sessionPresent }) => this.#handleConnect(sessionPresent));
    // MQTT.js reads `reconnectPeriod` in its own close listener, so ours must run first to set it.
    this.#client.prependListener('close', () => this.#handleClose());
    // An unhandled error event would end the process. The close handler deals with the failure.
    this.#client.on('error', (error) => options.log.debug({ err: error, client: options.clientId }, 'MQTT error'));
    this.#client.handleMessage = (packet, done) => {
      this.#processing = this.#receive(packet, done);
    };
  }

  get connected(): boolean {
    return this.#client.connected;
  }

  start(): void {
    this.#hasStarted = true;
    this.#client.connect();
  }

  /** Publishes with QoS 1. The message survives a reconnect, but not a process exit. */
  publish(topic: string, payload: string): void {
    this.#client.publish(topic, payload, { qos: 1 }, () => undefined);
  }

  /** Finishes the current message if possible and disconnects. The broker retains the session. */
  async close(): Promise<void> {
    this.#stopping = true;
    await this.#processing;
    // MQTT.js throws if a client that has never connected is ended.
    if (this.#hasStarted) await this.#client.endAsync(!this.connected);
  }

  async #receive(packet: IPublishPacket, done: (error?: Error) => void): Promise<void> {
    if (this.#stopping) {
      done(NOT_ACKNOWLEDGED);
      return;
    }
    const payload = typeof packet.payload === 'string' ? Buffer.from(packet.payload) : packet.payload;
    const disconnects = this.#disconnects;
    const pings = this.#keepAlive();
    try {
      const isFinal = await this.#processOnce({ topic: packet.topic, payload });
      // Packet ids are per connection, so do not acknowledge after a reconnect.
      done(isFinal && disconnects === this.#disconnects ? undefined : NOT_ACKNOWLEDGED);
    } finally {
      clearInterval(pings);
    }
  }

  /**
   * Sends pings manually while a message is processed. Ping responses are not read during that time, so the client's
   * own keep-alive would drop the connection and cause a redelivery.
   */
  #keepAlive(): NodeJS.Timeout {
    return setInterval(
      () => {
        if (!this.connected) return;
        this.#client.sendPing();
        this.#client.reschedulePing(true);
      },
      (this.#client.keepalive * 1000) / 3,
    );
  }

  /**
   * A message redelivered after a reconnect reuses the original's result. Any other message waits for that one to
   * finish.
   */
  async #processOnce(message: MqttMessage): Promise<boolean> {
    for (let inFlight = this.#inFlight; inFlight !== undefined; inFlight = this.#inFlight) {
      const isFinal = await inFlight.isFinal;
      if (this.#inFlight === inFlight) this.#inFlight = undefined;
      if (inFlight.topic === message.topic && Buffer.compare(inFlight.payload, message.payload) === 0) return isFinal;
    }
    const disconnects = this.#disconnects;
    const isFinal = this.#options.onMessage(this, message);
    this.#inFlight = { ...message, isFinal };
    await isFinal;
    if (disconnects === this.#disconnects) this.#inFlight = undefined;
    return await isFinal;
  }

  #handleConnect(isResumed: boolean): void {
    const { log, clientId, subscription, staleSubscription } = this.#options;
    if (this.#isLossLogged) log.info({ client: clientId }, 'MQTT connection is back');
    this.#isLossLogged = false;
    this.#connectedAtMs = performance.now();
    // Subscribe even on a resumed session: Mosquitto 2.0 loses shared subscriptions when it restarts.
    this.#client.subscribe(subscription, { qos: 1, rh: 2 }, (error) => {
      if (error) log.error({ err: error, client: clientId }, 'the broker rejected the subscription');
    });
    // This comes second, so that no message finds the session without a subscription.
    if (isResumed && staleSubscription !== undefined) this.#client.unsubscribe(staleSubscription, () => undefined);
  }

  #handleClose(): void {
    this.#disconnects += 1;
    if (this.#stopping) return;
    const wasStable = performance.now() - this.#connectedAtMs > STABLE_AFTER_MS;
    this.#connectedAtMs = Infinity;
    this.#failures = wasStable ? 1 : this.#failures + 1;
    if (this.#failures === 1) {
      this.#options.log.warn({ client: this.#options.clientId }, 'MQTT connection lost');
      this.#isLossLogged = true;
    }
    const maxWaitMs = Math.min(MAX_RECONNECT_WAIT_MS, 50 * 2 ** Math.min(this.#failures, 10));
    this.#client.options.reconnectPeriod = (maxWaitMs * (1 + Math.random())) / 2;
  }
}
