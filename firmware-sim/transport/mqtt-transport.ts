import { connect, type MqttClient } from 'mqtt';
import { mqttUserName } from '../../contracts/protocol/mqtt-login.ts';
import { mqttTopics, mqttReceiptSchema } from '../../contracts/protocol/mqtt-topics.ts';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';
import type { SignedEnvelope } from '../envelope/envelope.ts';
import type { FleetDevice } from '../fleet/fleet-device.ts';
import { parseTelemetryReply } from './parse-reply.ts';
import { REPLY_TIMEOUT_MS, type DeliveryResult, type Transport } from './transport.ts';

const RECONNECT_MS = 500;

interface PendingReceipt {
  readonly nonce: string;
  readonly payload: Buffer;
  readonly settle: (delivery: DeliveryResult) => void;
}

/**
 * Publishes self-contained envelopes to an MQTT broker, authenticating with device id and API key. A message that the
 * broker acknowledged can still be lost, so only the platform's receipt confirms delivery; a missing receipt is
 * reported as `unanswered`.
 */
export class MqttTransport implements Transport {
  readonly repeats = true;
  readonly #deviceId: string;
  readonly #receiptTimeoutMs: number;
  readonly #client: MqttClient;
  #pending: PendingReceipt | undefined;
  #isSubscribed = false;
  #lastError = 'the broker does not answer';

  constructor(brokerUrl: URL, device: Pick<FleetDevice, 'id' | 'api_key'>, receiptTimeoutMs = REPLY_TIMEOUT_MS) {
    this.#deviceId = device.id;
    this.#receiptTimeoutMs = receiptTimeoutMs;
    this.#client = connect(brokerUrl.href, {
      clientId: device.id,
      username: mqttUserName(device.id),
      password: device.api_key,
      protocolVersion: 5,
      reconnectPeriod: RECONNECT_MS,
      // The broker loads a device's credentials half a second after registration, so the first login can fail.
      reconnectOnConnackError: true,
      resubscribe: false,
    });
    this.#client.on('connect', () => this.#subscribe());
    this.#client.on('close', () => (this.#isSubscribed = false));
    this.#client.on('error', (error) => this.#recordError(error));
    this.#client.on('message', (_topic, payload) => this.#onReceipt(payload));
  }

  async deliver({ nonce, content }: SignedEnvelope, signal: AbortSignal): Promise<DeliveryResult> {
    return await new Promise((resolve) => {
      const end = (delivery: DeliveryResult) => {
        clearTimeout(timer);
        signal.removeEventListener('abort', onAbort);
        this.#pending = undefined;
        resolve(delivery);
      };
      const fail = (reason: 'timeout' | 'connection-lost') =>
        end({ kind: 'unanswered', reason, detail: this.#client.connected ? 'no receipt' : this.#lastError });
      const onAbort = () => fail('connection-lost');
      const timer = setTimeout(() => fail('timeout'), this.#receiptTimeoutMs);
      signal.addEventListener('abort', onAbort, { once: true });
      this.#pending = { nonce: String(nonce), payload: Buffer.from(content), settle: end };
      if (this.#isSubscribed) this.#publish(this.#pending);
    });
  }

  [Symbol.dispose](): void {
    this.#client.end(true);
  }

  /** Subscribes, then publishes. MQTT.js sends queued publishes before queued subscriptions, so a fast receipt could be missed. */
  #subscribe(): void {
    this.#client.subscribe(mqttTopics.receipts(this.#deviceId), { qos: 1 }, (error) => this.#recordError(error));
    this.#isSubscribed = true;
    if (this.#pending !== undefined) this.#publish(this.#pending);
  }

  #publish({ payload }: PendingReceipt): void {
    const topic = mqttTopics.telemetry(this.#deviceId);
    this.#client.publish(topic, payload, { qos: 1 }, (error) => this.#recordError(error));
  }

  #recordError(error: Error | null | undefined): void {
    if (error instanceof Error) this.#lastError = error.message;
  }

  #onReceipt(payload: Buffer): void {
    const receipt = parseJsonWithSchema(mqttReceiptSchema, payload.toString());
    // Ignore receipts for earlier sends or for another sender's message on this topic.
    if (receipt?.nonce !== this.#pending?.nonce || receipt === undefined) return;
    const reply = { status: receipt.status, retryAfter: undefined, body: payload.toString() };
    this.#pending?.settle(parseTelemetryReply(reply));
  }
}
