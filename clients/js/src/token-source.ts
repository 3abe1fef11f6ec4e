import { Backoff } from './backoff.ts';

/** Null, undefined or an empty string means that the user is signed out. */
type Token = string | null | undefined;
export type TokenOption = string | (() => Token | Promise<Token>);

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

  async get(): Promise<string | undefined> {
    const option = this.#option;
    const token = typeof option === 'function' ? await option() : option;
    return token === null || token === '' ? undefined : token;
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
