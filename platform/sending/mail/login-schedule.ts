import type { Sent } from '../sent.ts';

const INTERVAL_MS = 30 * 60_000;
const FIRST_BACKOFF_MS = 60_000;

/** When a health check may log in. Providers throttle or lock accounts that log in every few seconds. */
export class LoginSchedule {
  #nextMs = 0;
  #failures = 0;
  /** The result of the last login, if it failed. */
  failure: Sent | undefined;

  get isDue(): boolean {
    return Date.now() >= this.#nextMs;
  }

  record(login: Sent): void {
    this.failure = login.ok ? undefined : login;
    this.#failures = login.ok ? 0 : this.#failures + 1;
    const waitMs = login.ok ? INTERVAL_MS : Math.min(FIRST_BACKOFF_MS * 2 ** (this.#failures - 1), INTERVAL_MS);
    this.#nextMs = Date.now() + waitMs;
  }
}
