import { setTimeout as delay } from 'node:timers/promises';
import { parseTelemetryTopic, mqttTopics, type MqttReceipt } from '../../../contracts/protocol/mqtt-topics.ts';
import { createProblemDetails } from '../../../contracts/protocol/problem.ts';
import type { DeviceId } from '../../../core/identity/ids.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { MqttConnection, type MqttMessage } from '../../../platform/mqtt/mqtt-connection.ts';
import type { IngestOutcome } from '../outcome.ts';

export interface MqttMessageResult {
  readonly outcome: IngestOutcome;
  /** Undefined if the envelope could not be parsed. */
  readonly nonce: number | undefined;
}

export interface MqttConsumerOptions {
  readonly url: string;
  readonly clientId: string;
  /** Group name of the shared subscription. */
  readonly group: string;
  /**
   * Deferred acknowledgement limits a connection to one message at a time. At 5 ms each, 1 connection carries 190
   * messages a second, 8 carry 1,506 and 32 carry 5,805.
   */
  readonly connections: number;
  readonly log: Logger;
  /** Called when a message will be retried after a temporary rejection. */
  readonly onRetry: () => void;
  readonly decide: (deviceId: DeviceId, payload: Uint8Array) => Promise<MqttMessageResult>;
}

const DEFAULT_RETRY_S = 1;
/** The sessions that a broker has stored may still be in this group, which anybody can guess. */
const GUESSABLE_GROUP = 'telltale';

/**
 * Consumes envelopes from the MQTT broker. The broker is untrusted: the signature must be valid and the topic must name
 * the signer. A message is acknowledged after its final outcome, which is published to the device as a receipt.
 */
export class MqttConsumer {
  readonly #options: MqttConsumerOptions;
  readonly #connections: readonly MqttConnection[];
  readonly #stop = new AbortController();

  constructor(options: MqttConsumerOptions) {
    this.#options = options;
    this.#connections = Array.from({ length: options.connections }, (_, index) => {
      return new MqttConnection({
        url: options.url,
        clientId: `${options.clientId}-${index}`,
        subscription: mqttTopics.sharedTelemetry(options.group),
        staleSubscription: options.group === GUESSABLE_GROUP ? undefined : mqttTopics.sharedTelemetry(GUESSABLE_GROUP),
        log: options.log,
        onMessage: (connection, message) => this.#handle(connection, message),
      });
    });
  }

  get connected(): number {
    return this.#connections.filter((connection) => connection.connected).length;
  }

  start(): void {
    for (const connection of this.#connections) connection.start();
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#connections.map((connection) => connection.close()));
  }

  async #handle(connection: MqttConnection, { topic, payload }: MqttMessage): Promise<boolean> {
    const deviceId = parseTelemetryTopic(topic);
    if (deviceId === undefined) return true;
    for (;;) {
      const { outcome, nonce } = await this.#options.decide(deviceId, payload);
      if (isFinal(outcome)) {
        connection.publish(mqttTopics.receipts(deviceId), JSON.stringify(receiptOf(outcome, nonce)));
        return true;
      }
      // Drop the message so that a heavy sender does not stall this connection. Without a receipt, the device
      // republishes.
      if (outcome.kind === 'rejected' && outcome.cause === 'detection-behind') return true;
      this.#options.onRetry();
      if (!(await this.#wait(outcome))) return false;
    }
  }

  /** Waits before a retry. Returns false on shutdown; the broker then redelivers the unacknowledged message. */
  async #wait(outcome: IngestOutcome): Promise<boolean> {
    const seconds = outcome.kind === 'rejected' ? (outcome.retryAfterS ?? DEFAULT_RETRY_S) : DEFAULT_RETRY_S;
    try {
      await delay(seconds * 1000, undefined, { signal: this.#stop.signal });
      return true;
    } catch {
      return false;
    }
  }
}

/** An outcome is final unless a retry could change it. */
function isFinal(outcome: IngestOutcome): boolean {
  return outcome.kind === 'accepted' || ![429, 503].includes(createProblemDetails(outcome.code).status);
}

function receiptOf(outcome: IngestOutcome, nonce: number | undefined): MqttReceipt {
  if (outcome.kind === 'accepted') return { nonce: String(nonce), status: 202, accepted: outcome.readings };
  return { ...createProblemDetails(outcome.code, outcome.extras), nonce: nonce === undefined ? null : String(nonce) };
}
