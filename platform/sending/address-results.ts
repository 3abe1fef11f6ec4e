import { createHash } from 'node:crypto';
import type { SendResultsByAddress } from '../../core/notifications/delivery.ts';
import { sendFailure, type SendFailure, type Sent } from './sent.ts';

/** Tracks one message to several addresses across attempts, so that none gets it twice and no rejection is lost. */
export class RecipientDeliveryTracker {
  readonly #messageId: string;
  readonly #accepted: string[];
  readonly #refused: Record<string, string>;
  readonly #failures: SendFailure[] = [];
  #hasProgressed = false;

  constructor(messageId: string, earlier?: SendResultsByAddress) {
    this.#messageId = messageId;
    this.#accepted = [...(earlier?.accepted ?? [])];
    this.#refused = { ...earlier?.refused };
  }

  /** Returns the addresses that still need an attempt. */
  pending(addresses: readonly string[]): string[] {
    return [...new Set(addresses)].filter((address) => {
      const key = this.#keyOf(address);
      return !this.#accepted.includes(key) && !(key in this.#refused);
    });
  }

  /** @param label names the address in the reason without revealing it */
  record(address: string, sent: Sent, label?: string): void {
    if (sent.ok) {
      this.#accepted.push(this.#keyOf(address));
      this.#hasProgressed = true;
      return;
    }
    const failure = label === undefined || sent.concerns === 'channel' ? sent.failure : `${label}: ${sent.failure}`;
    if (sent.isFinal === true && sent.concerns === 'recipient') this.#refused[this.#keyOf(address)] = failure;
    else this.#failures.push({ ...sent, failure });
  }

  result(): Sent {
    const addresses = { accepted: this.#accepted, refused: this.#refused };
    const failures = this.#failures;
    const worst = failures.find(({ concerns }) => concerns === 'channel') ?? failures[0];
    if (worst === undefined) {
      const [reason, ...others] = Object.values(this.#refused);
      if (reason === undefined) return { ok: true };
      const more = others.length === 0 ? '' : ` (and ${others.length} more)`;
      return sendFailure(`${reason}${more}`, 'recipient', { isFinal: true, addresses });
    }
    const retryAfterS = Math.max(...failures.map((failure) => failure.retryAfterS ?? 0));
    // The channel works if any address has just accepted the message.
    const concerns = this.#hasProgressed ? 'recipient' : worst.concerns;
    return sendFailure(worst.failure, concerns, {
      addresses,
      ...(concerns === 'channel' && worst.isAtConnect === true && { isAtConnect: true }),
      ...(failures.every(({ isFinal }) => isFinal === true) && { isFinal: true }),
      ...(failures.some(({ mayHaveArrived }) => mayHaveArrived === true) && { mayHaveArrived: true }),
      ...(retryAfterS > 0 && { retryAfterS }),
    });
  }

  /** Salted, so that keys of different messages cannot be linked. */
  #keyOf(address: string): string {
    return createHash('sha256').update(`${this.#messageId}|${address}`).digest('base64url').slice(0, 16);
  }
}

/** Names a recipient by its position in the channel's list, so that errors need not reveal the address. */
export const recipientLabel = (address: string, all: readonly string[]): string | undefined =>
  all.length === 1 ? undefined : `recipient ${all.indexOf(address) + 1} of ${all.length}`;
