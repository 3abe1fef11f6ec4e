import type { EventEmitter } from 'node:events';

/** New reads wait only while at least this many are unanswered, so a few slow queries delay no other caller. */
export const CROWD_SIZE = 32;
/** A stalled store delays the next round for no longer than this. */
export const MAX_WAIT_MS = 250;

interface Round {
  unanswered: number;
}

/**
 * Serves a crowd's reads in rounds: new ones wait until most of the previous round is answered. Each round trip to a store
 * takes a turn of the event loop, so a read with many of them would otherwise wait behind hundreds of newer requests each time.
 */
export class ReadRounds {
  readonly #waiting: (() => void)[] = [];
  #current: Round = { unanswered: 0 };
  #next: Round = { unanswered: 0 };
  #immediate: NodeJS.Immediate | undefined;
  #deadline: NodeJS.Timeout | undefined;

  /** @param response emits `close` once it is sent, or its client has gone */
  join(response: EventEmitter, proceed: () => void): void {
    const round = this.#next;
    round.unanswered += 1;
    response.on('close', () => {
      round.unanswered -= 1;
      this.#schedule();
    });
    this.#waiting.push(proceed);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#waiting.length === 0) return;
    if (this.#current.unanswered < CROWD_SIZE) this.#immediate ??= setImmediate(() => this.#startNext());
    else this.#deadline ??= setTimeout(() => this.#startNext(), MAX_WAIT_MS);
  }

  #startNext(): void {
    clearImmediate(this.#immediate);
    clearTimeout(this.#deadline);
    this.#immediate = undefined;
    this.#deadline = undefined;
    this.#current = this.#next;
    this.#next = { unanswered: 0 };
    for (const proceed of this.#waiting.splice(0)) proceed();
  }
}
