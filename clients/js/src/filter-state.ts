import type { AlertFilter } from './messages.ts';
import { Timers } from './timers.ts';

/** Panning a map changes filters many times a second, and the server allows two messages a second. */
const SEND_INTERVAL_MS = 500;

type Filters = readonly AlertFilter[] | undefined;

/** The filters that the app requested and those that the server accepted. Throttles changes. */
export class FilterState {
  /** True from a change of filters or access until the client emits `filters`, also across reconnects. */
  hasUnreportedChange = false;
  readonly #send: (filters: Filters) => boolean;
  readonly #timers = new Timers<'throttle'>();
  #current: Filters;
  #accepted: Filters;

  /** @param send returns false if there is no subscription to change */
  constructor(initial: Filters, send: (filters: Filters) => boolean) {
    this.#current = initial;
    this.#send = send;
  }

  get current(): Filters {
    return this.#current;
  }

  change(filters: readonly AlertFilter[]): void {
    this.#current = filters;
    this.hasUnreportedChange = true;
    if (!this.#timers.has('throttle')) this.#sendChange();
  }

  markAccepted(): void {
    this.#accepted = this.#current;
  }

  /** Returns to the last accepted filters. Returns false if there is no change to undo. */
  revert(): boolean {
    if (this.#accepted === undefined || this.#current === this.#accepted) return false;
    this.#current = this.#accepted;
    return true;
  }

  /** Cancels a throttled change; the next subscription includes it. */
  cancelSend(): void {
    this.#timers.stopAll();
  }

  #sendChange(): void {
    const filters = this.#current;
    if (!this.#send(filters)) return;
    this.#timers.start('throttle', SEND_INTERVAL_MS, () => {
      if (this.#current !== filters) this.#sendChange();
    });
  }
}
