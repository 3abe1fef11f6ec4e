import { firstNonceAfterBoot } from '../../core/identity/nonce.ts';

/** Nonces reserved per write. A crash skips at most this many, about one second of the time-based nonce range. */
const RESERVED_AHEAD = 2 ** 20;

/**
 * Issues nonces for one device key. Each nonce is at or below a persisted high-water mark, so neither a crash nor a
 * backward clock step can repeat one.
 */
export class NonceCounter {
  #next: number;
  #reserved: number;
  readonly #reserve: (mark: number) => void;

  /** `storedMark` is the highest nonce that may have been used; `reserve` stores a new mark. */
  constructor(createdS: number, storedMark: number, reserve: (mark: number) => void) {
    this.#next = firstNonceAfterBoot(createdS, storedMark);
    this.#reserved = storedMark;
    this.#reserve = reserve;
  }

  /** The next high-water mark to persist. Exposed so that many devices' marks can be saved in one write. */
  get nextMark(): number {
    return this.#next + RESERVED_AHEAD - 1;
  }

  /** Records that `mark` has been persisted. */
  confirmReserved(mark: number): void {
    this.#reserved = mark;
  }

  take(): number {
    if (this.#next > this.#reserved) {
      const mark = this.nextMark;
      this.#reserve(mark);
      this.#reserved = mark;
    }
    const nonce = this.#next;
    this.#next += 1;
    return nonce;
  }

  /**
   * Jumps to the nonce that a reboot would start from, for when the server has seen much higher nonces for this key.
   */
  skipAhead(createdS: number): void {
    this.#next = firstNonceAfterBoot(createdS, this.#next - 1);
  }
}
