import { createHash } from 'node:crypto';

/** A broker repeats only messages in flight: 20 by default in Mosquitto, 32 in EMQX. */
const MAX_RECEIPTS = 1024;

export const receiptOf = (packetId: number, topic: string, payload: Buffer): string =>
  `${packetId}:${createHash('sha256').update(`${topic}\0`).update(payload).digest('base64url').slice(0, 11)}`;

/**
 * The latest MQTT deliveries whose readings were queued. A repeated message would get a new arrival time, and the
 * platform would store it twice.
 */
export class Receipts {
  readonly #receipts = new Set<string>();

  add(receipt: string): void {
    this.#receipts.delete(receipt);
    this.#receipts.add(receipt);
    for (const oldest of this.#receipts) {
      if (this.#receipts.size <= MAX_RECEIPTS) break;
      this.#receipts.delete(oldest);
    }
  }

  has(receipt: string): boolean {
    return this.#receipts.has(receipt);
  }

  /** A new session numbers its packets from the start. */
  clear(): void {
    this.#receipts.clear();
  }

  list(): string[] {
    return [...this.#receipts];
  }
}
