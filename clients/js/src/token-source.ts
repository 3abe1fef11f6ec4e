import { Backoff } from './backoff.ts';

export type TokenOption = string | (() => string | Promise<string>);

const RETRY = { min_ms: 1000, max_ms: 30_000 };
/** A rejection may be temporary, as during a key rotation, but each further one costs a reconnect. */
const WITHHOLD_REJECTED_MS = 300_000;

/** Supplies the app's tokens, and remembers the one that the server rejected. */
export class TokenSource {
  /** Delays between attempts to get a usable token. */
  readonly backoff = new Backoff(RETRY.min_ms, RETRY.max_ms);
  readonly #option: TokenOption | undefined;
  #lastSent: string | undefined;
  #rejected: { readonly token: string | undefined; readonly atMs: number } | undefined;

  constructor(option: TokenOption | undefined) {
    this.#option = option;
  }

  get isConfigured(): boolean {
    return this.#option !== undefined;
  }

  get isRenewable(): boolean {
    return typeof this.#option === 'function';
  }

  get lastSent(): string | undefined {
    return this.#lastSent;
  }

  async get(): Promise<string | undefined> {
    const option = this.#option;
    return typeof option === 'function' ? await option() : option;
  }

  markSent(token: string): void {
    this.#lastSent = token;
  }

  markAccepted(): void {
    if (this.#rejected?.token === this.#lastSent) this.#rejected = undefined;
    this.backoff.reset();
  }

  markRejected(): void {
    this.#rejected = { token: this.#lastSent, atMs: Date.now() };
  }

  isRejected(token: string): boolean {
    return this.#rejected?.token === token && Date.now() - this.#rejected.atMs < WITHHOLD_REJECTED_MS;
  }
}
