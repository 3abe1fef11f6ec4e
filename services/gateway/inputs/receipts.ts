import { createHash } from 'node:crypto';

/** Covers the unacknowledged messages of a session, and acknowledgements that the broker had not read yet. */
const MAX_RECEIPTS = 2048;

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
