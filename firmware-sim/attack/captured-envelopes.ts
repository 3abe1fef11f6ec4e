import type { Envelope } from '../envelope/envelope.ts';
import type { DeliveryResult, Transport } from '../transport/transport.ts';

const MAX_CAPTURED = 32;
/** Well inside the freshness window, so that replay is the only reason to reject a captured envelope. */
const MAX_AGE_S = 60;

/** Wraps a victim's transport and captures its recently acknowledged envelopes for replay. */
export class CapturedEnvelopes implements Transport {
  readonly #transport: Transport;
  readonly #captured: Envelope[] = [];
  #cursor = 0;

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  get repeats(): boolean {
    return this.#transport.repeats;
  }

  async deliver(envelope: Envelope, signal: AbortSignal): Promise<DeliveryResult> {
    const delivery = await this.#transport.deliver(envelope, signal);
    if (delivery.kind === 'accepted') {
      this.#captured.push(envelope);
      if (this.#captured.length > MAX_CAPTURED) this.#captured.shift();
    }
    return delivery;
  }

  /** Returns the captured envelopes round-robin. */
  next(): Envelope | undefined {
    const since = Date.now() / 1000 - MAX_AGE_S;
    const usable = this.#captured.filter(({ createdS }) => createdS > since);
    this.#cursor += 1;
    return usable[this.#cursor % usable.length];
  }

  [Symbol.dispose](): void {
    this.#transport[Symbol.dispose]();
  }
}
