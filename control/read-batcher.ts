import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';

/** A slow read holds back the next identical one for no longer than this. */
const MAX_WAIT_MS = 200;

/**
 * Lets identical reads share one execution. A caller joins only an execution that has not started yet, so, unlike with
 * a cache, the result reflects every change that was committed before the call.
 */
export class ReadBatcher<T> {
  readonly #waiting = new Map<string, Promise<T>>();
  readonly #running = new Map<string, Promise<T>>();

  read(key: string, load: () => Promise<T>): Promise<T> {
    const batch = this.#waiting.get(key) ?? this.#execute(key, load);
    this.#waiting.set(key, batch);
    return batch;
  }

  async #execute(key: string, load: () => Promise<T>): Promise<T> {
    const previous = this.#running.get(key);
    if (previous !== undefined) {
      await Promise.race([Promise.allSettled([previous]), delay(MAX_WAIT_MS, undefined, { ref: false })]);
    }
    // Requests that arrive in this turn of the event loop join the batch.
    await nextTurn();
    this.#waiting.delete(key);
    const running = load();
    this.#running.set(key, running);
    try {
      return await running;
    } finally {
      if (this.#running.get(key) === running) this.#running.delete(key);
    }
  }
}
