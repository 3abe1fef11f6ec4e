import { setTimeout as delay } from 'node:timers/promises';
import { mqttTopics, receiptSchema } from '../../../contracts/protocol/mqtt-topics.ts';
import { MqttLoadConnection } from './load-connection.ts';

export interface MqttEnvelope {
  readonly deviceId: string;
  /** Output of `encodePublish`. */
  readonly packet: Buffer;
}

export interface ReceiptLoadOptions {
  readonly url: string;
  /** Envelopes per client, in publish order. */
  readonly envelopes: readonly (readonly MqttEnvelope[])[];
  /** Maximum envelopes awaiting a receipt, per client. */
  readonly maxInFlight: number;
  readonly warmUpMs: number;
  readonly windowMs: number;
  readonly stop: AbortSignal;
}

export interface ReceiptLoadResult {
  readonly accepted: number;
  readonly acceptedPerS: number;
  /** Rejection receipts by error code. */
  readonly rejected: ReadonlyMap<string, number>;
  readonly ranOut: boolean;
}

const POLL_MS = 50;
const LAST_RECEIPT_MS = 10_000;

interface LoadClient {
  readonly connection: MqttLoadConnection;
  readonly publishNext: () => void;
}

/** Closed-loop MQTT load: clients publish signed packs and count the receipts. */
export class ReceiptLoad {
  readonly #options: ReceiptLoadOptions;
  readonly #rejected = new Map<string, number>();
  #accepted = 0;
  #inWindow = 0;
  #windowFromMs = 0;
  #windowToMs = 0;
  #inFlight = 0;
  #ranOut = false;

  constructor(options: ReceiptLoadOptions) {
    this.#options = options;
  }

  async run(): Promise<ReceiptLoadResult> {
    const { envelopes, warmUpMs, windowMs, stop } = this.#options;
    const clients = await Promise.all(envelopes.map((own, index) => this.#open(own, index)));
    try {
      this.#windowFromMs = performance.now() + warmUpMs;
      this.#windowToMs = this.#windowFromMs + windowMs;
      for (const { publishNext } of clients) for (let i = 0; i < this.#options.maxInFlight; i += 1) publishNext();
      while (
        performance.now() < this.#windowToMs ||
        (this.#inFlight > 0 && performance.now() < this.#windowToMs + LAST_RECEIPT_MS)
      ) {
        await delay(POLL_MS, undefined, { signal: stop });
      }
    } finally {
      for (const { connection } of clients) connection.end();
    }
    return {
      accepted: this.#accepted,
      acceptedPerS: (this.#inWindow * 1000) / windowMs,
      rejected: this.#rejected,
      ranOut: this.#ranOut,
    };
  }

  async #open(envelopes: readonly MqttEnvelope[], index: number): Promise<LoadClient> {
    let next = 0;
    const publishNext = (): void => {
      if (performance.now() >= this.#windowToMs) return;
      const envelope = envelopes[next];
      next += 1;
      if (envelope === undefined) {
        this.#ranOut = true;
        return;
      }
      this.#inFlight += 1;
      connection.publish(envelope.packet);
    };
    const connection = await MqttLoadConnection.open({
      url: this.#options.url,
      clientId: `load-${index}`,
      topics: [...new Set(envelopes.map(({ deviceId }) => deviceId))].map((id) => mqttTopics.receipts(id)),
      onMessage: (payload) => {
        this.#count(receiptSchema.parse(JSON.parse(payload)));
        publishNext();
      },
    });
    return { connection, publishNext };
  }

  #count(receipt: { readonly status: number; readonly code?: unknown }): void {
    this.#inFlight -= 1;
    if (receipt.status !== 202) {
      const code = String(receipt.code);
      this.#rejected.set(code, (this.#rejected.get(code) ?? 0) + 1);
      return;
    }
    this.#accepted += 1;
    const nowMs = performance.now();
    if (nowMs >= this.#windowFromMs && nowMs < this.#windowToMs) this.#inWindow += 1;
  }
}
