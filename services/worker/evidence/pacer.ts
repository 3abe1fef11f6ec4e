import { setTimeout as delay } from 'node:timers/promises';

/** Shorter pauses are saved up, because each one costs a wake-up. */
const MIN_PAUSE_MS = 2;

/** Pauses for as long as it has worked, because the embedded database has one session and storing readings has priority. */
export class Pacer {
  #owedMs = 0;

  async run<Result>(work: () => Promise<Result>): Promise<Result> {
    const startedMs = performance.now();
    const result = await work();
    this.#owedMs += performance.now() - startedMs;
    if (this.#owedMs >= MIN_PAUSE_MS) {
      await delay(this.#owedMs);
      this.#owedMs = 0;
    }
    return result;
  }
}
