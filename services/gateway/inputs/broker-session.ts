import type { Socket } from 'node:net';
import { MAX_MESSAGE_BYTES } from '../sources/size-limits.ts';
import type { MessageHandler } from './input.ts';
import {
  DISCONNECT,
  encodeConnect,
  encodePuback,
  encodeSubscribe,
  encodeUnsubscribe,
  PacketReader,
  PINGREQ,
  type BrokerPacket,
  type ConnectFields,
  type PublishPacket,
} from './mqtt-packets.ts';
import { receiptOf, type Receipts } from './receipts.ts';

const KEEP_ALIVE_S = 30;
const PING_INTERVAL_MS = 1000;
/** Pings keep the connection busy, so a longer silence means that messages may have been held up. */
const STALL_MS = 3000;
const CONNECT_TIMEOUT_MS = 5000;
const DEAD_AFTER_MS = 15_000;
/** Some brokers start to deliver a session's queue only after they have answered a ping. */
const MIN_CATCH_UP_MS = 500;

/** Bounds memory, and what a crash makes the broker repeat. MQTT 3.1.1 lets a broker send any number without waiting. */
const MAX_UNACKNOWLEDGED = 256;

const REFUSALS = new Map([
  [1, 'it does not support MQTT 3.1.1'],
  [2, 'it rejects the client id'],
  [3, 'it is not available'],
  [4, 'wrong user or password: check --mqtt-user and --mqtt-password-file'],
  [5, 'not authorised: check --mqtt-user and --mqtt-password-file'],
]);

export class BrokerRefusal extends Error {}

export interface BrokerSessionOptions {
  readonly login: Omit<ConnectFields, 'keepAliveS'>;
  readonly receipts: Receipts;
  /** The filters that the broker's persistent session may have. The session keeps the set up to date. */
  readonly sessionFilters: Set<string>;
  readonly onSessionFilters: () => void;
  readonly onMessage: MessageHandler;
  readonly onRedelivery: () => void;
  readonly onConnect: () => void;
}

/** One connection to the broker. Failures destroy the socket with an error. */
export class BrokerSession {
  isConnected = false;
  readonly refusedFilters = new Set<string>();
  readonly #socket: Socket;
  readonly #options: BrokerSessionOptions;
  readonly #reader = new PacketReader(MAX_MESSAGE_BYTES);
  readonly #pendingFilters = new Map<number, string>();
  #filters: ReadonlySet<string> = new Set();
  #unread: Iterator<BrokerPacket> | undefined;
  #packetId = 0;
  #lastDataMs = performance.now();
  /** Arrival times of the messages that are not acknowledged yet. */
  readonly #unacknowledged: number[] = [];
  #acknowledging: Promise<unknown> = Promise.resolve();
  /** Set while the broker may be delivering queued messages. */
  #catchUpSinceMs: number | undefined;
  #pingedMs = 0;
  /** `quiet`: nothing was unacknowledged when the ping was sent, and nothing that needs an acknowledgement came since. */
  #ping: 'none' | 'quiet' | 'busy' = 'none';
  #isClosing = false;

  constructor(socket: Socket, options: BrokerSessionOptions) {
    this.#socket = socket;
    this.#options = options;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.write(encodeConnect({ ...options.login, keepAliveS: KEEP_ALIVE_S }));
  }

  get isCatchingUp(): boolean {
    return this.#catchUpSinceMs !== undefined;
  }

  /** Subscribes to the filters that are new on this connection, and then ends all other subscriptions of the session. */
  setFilters(filters: readonly string[]): void {
    if (!this.isConnected) return;
    const { sessionFilters, onSessionFilters } = this.#options;
    const { size } = sessionFilters;
    for (const filter of filters) {
      if (this.#filters.has(filter)) continue;
      sessionFilters.add(filter);
      // Announcements are retained, and thousands of them would overflow the broker's queue for QoS 1.
      this.#socket.write(encodeSubscribe(this.#request(filter), filter, filter.endsWith('/config') ? 0 : 1));
    }
    this.#filters = new Set(filters);
    for (const filter of sessionFilters) {
      if (this.#filters.has(filter)) continue;
      this.refusedFilters.delete(filter);
      this.#socket.write(encodeUnsubscribe(this.#request(filter), filter));
    }
    if (sessionFilters.size > size) onSessionFilters();
  }

  /** Makes the broker send the retained message of a topic that the subscriptions cover. */
  fetchRetained(topic: string): void {
    const subscribe = encodeSubscribe(this.#request(topic), topic, 1);
    const unsubscribe = this.#filters.has(topic) ? [] : [encodeUnsubscribe(this.#request(topic), topic)];
    this.#socket.write(Buffer.concat([subscribe, ...unsubscribe]));
  }

  /** Call several times a second. */
  tick(): void {
    const nowMs = performance.now();
    if (nowMs - this.#lastDataMs > (this.isConnected ? DEAD_AFTER_MS : CONNECT_TIMEOUT_MS)) {
      this.#socket.destroy(Object.assign(new Error('timeout'), { code: 'ETIMEDOUT' }));
    } else if (this.isCatchingUp || nowMs - this.#pingedMs >= PING_INTERVAL_MS) this.#sendPing();
  }

  /** Acknowledges what it can within the time. The broker keeps the session. */
  async close(timeout: Promise<unknown>): Promise<void> {
    this.#isClosing = true;
    await Promise.race([this.#acknowledging, timeout]);
    if (this.isConnected && this.#socket.writable) {
      await Promise.race([new Promise((resolve) => this.#socket.end(DISCONNECT).once('close', resolve)), timeout]);
    }
    this.#socket.destroy();
  }

  #receive(chunk: Buffer): void {
    if (this.#isClosing) return;
    const nowMs = performance.now();
    const pingedMs = this.#ping === 'none' ? nowMs : this.#pingedMs;
    if (this.isConnected && nowMs - Math.min(this.#lastDataMs, pingedMs) > STALL_MS) this.#startCatchUp();
    this.#lastDataMs = nowMs;
    this.#unread = this.#reader.read(chunk);
    this.#readPackets();
  }

  /** Handles the packets of the last chunk, and pauses the socket while too many are unacknowledged. */
  #readPackets(): void {
    try {
      while (this.#unread !== undefined && !this.#isClosing && !this.#socket.destroyed) {
        if (this.#unacknowledged.length >= MAX_UNACKNOWLEDGED) return void this.#socket.pause();
        const next = this.#unread.next();
        if (next.done === true) this.#unread = undefined;
        else this.#handle(next.value);
      }
      this.#socket.resume();
    } catch (error) {
      if (error instanceof BrokerRefusal) this.#socket.destroy(error);
      else if (!(error instanceof RangeError)) throw error;
      else this.#socket.destroy(new BrokerRefusal('its reply is not MQTT: check the port, and mqtt:// or mqtts://'));
    }
  }

  #handle(packet: BrokerPacket): void {
    switch (packet.kind) {
      case 'connack':
        if (packet.code !== 0) throw new BrokerRefusal(REFUSALS.get(packet.code) ?? `code ${packet.code}`);
        this.isConnected = true;
        if (packet.hasSession) this.#startCatchUp();
        else for (const stale of [this.#options.receipts, this.#options.sessionFilters]) stale.clear();
        return this.#options.onConnect();
      case 'suback':
        if (packet.isRefused) this.refusedFilters.add(this.#pendingFilters.get(packet.id) ?? '');
        this.#pendingFilters.delete(packet.id);
        return;
      case 'unsuback': {
        const filter = this.#pendingFilters.get(packet.id) ?? '';
        this.#pendingFilters.delete(packet.id);
        if (!this.#filters.has(filter) && this.#options.sessionFilters.delete(filter)) this.#options.onSessionFilters();
        return;
      }
      case 'pingresp':
        // The broker had room to send more and sent nothing: its queue is empty.
        if (this.#ping === 'quiet' && this.#pingedMs - (this.#catchUpSinceMs ?? 0) >= MIN_CATCH_UP_MS) {
          this.#catchUpSinceMs = undefined;
        }
        this.#ping = 'none';
        return;
      case 'publish':
        return this.#handlePublish(packet);
    }
  }

  #handlePublish({ id, topic, payload, retained, isDuplicate, isTruncated }: PublishPacket): void {
    const { receipts, onMessage, onRedelivery } = this.#options;
    const message = { topic, payload, retained, isTruncated, isBacklog: this.isCatchingUp };
    if (id === undefined) {
      onMessage(message);
      return;
    }
    const receipt = receiptOf(id, topic, payload);
    // A broker that restarts from its saved state may repeat a message without marking it.
    const isRepeated = (isDuplicate || this.isCatchingUp) && receipts.has(receipt);
    if (isRepeated) onRedelivery();
    const safe = isRepeated ? undefined : onMessage({ ...message, receipt })();
    if (this.#ping === 'quiet') this.#ping = 'busy';
    this.#unacknowledged.push(performance.now());
    // MQTT requires acknowledgements in the order of arrival.
    this.#acknowledging = Promise.all([this.#acknowledging, safe]).then(() => {
      if (performance.now() - (this.#unacknowledged.shift() ?? 0) > STALL_MS) this.#startCatchUp();
      if (this.#socket.writable) this.#socket.write(encodePuback(id));
      if (this.#unacknowledged.length > 0) return;
      if (this.#unread !== undefined) this.#readPackets();
      else if (this.isCatchingUp) this.#sendPing();
    });
  }

  /** Returns the packet id for a request about this filter. */
  #request(filter: string): number {
    this.#packetId = (this.#packetId % 65_535) + 1;
    this.#pendingFilters.set(this.#packetId, filter);
    return this.#packetId;
  }

  #startCatchUp(): void {
    this.#catchUpSinceMs = performance.now();
  }

  #sendPing(): void {
    if (!this.isConnected || this.#ping !== 'none' || !this.#socket.writable) return;
    this.#ping = this.#unacknowledged.length === 0 ? 'quiet' : 'busy';
    this.#pingedMs = performance.now();
    this.#socket.write(PINGREQ);
  }
}
