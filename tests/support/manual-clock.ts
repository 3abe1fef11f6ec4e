type Source = 'Date.now' | 'performance.now' | 'setTimeout' | 'setInterval';

interface Timer {
  dueMs: number;
  readonly periodMs: number | undefined;
  readonly run: () => void;
}

const NEVER_MS = 2 ** 31 - 1;
const { setTimeout: realSetTimeout, clearTimeout: realClearTimeout } = globalThis;

/**
 * Stops the given time sources of this process until disposed; only `advance` moves them. Unlike `mock.timers`, it covers
 * `performance.now` and leaves `node:timers/promises` and timers that already run alone, so it works beside real servers.
 */
export class ManualClock implements Disposable {
  readonly #timers = new Map<NodeJS.Timeout, Timer>();
  readonly #restorers: (() => void)[] = [];
  #elapsedMs = 0;

  constructor(...sources: readonly Source[]) {
    for (const source of sources) {
      if (source === 'Date.now') this.#freeze(Date);
      else if (source === 'performance.now') this.#freeze(performance);
      else this.#capture(source);
    }
  }

  /** Moves time forward, running the timers that fall due in order. */
  advance(ms: number): void {
    const endMs = this.#elapsedMs + ms;
    for (;;) {
      const [next] = [...this.#timers].sort(([, a], [, b]) => a.dueMs - b.dueMs);
      if (next === undefined || next[1].dueMs > endMs) break;
      const [handle, timer] = next;
      this.#elapsedMs = timer.dueMs;
      if (timer.periodMs === undefined) this.#clear(handle);
      else timer.dueMs += timer.periodMs;
      timer.run();
    }
    this.#elapsedMs = endMs;
  }

  [Symbol.dispose](): void {
    for (const restore of this.#restorers.splice(0)) restore();
    for (const handle of this.#timers.keys()) this.#clear(handle);
  }

  #freeze(clock: { now(): number }): void {
    const startMs = Math.ceil(clock.now());
    this.#replace(clock, 'now', () => startMs + this.#elapsedMs);
  }

  #capture(source: 'setTimeout' | 'setInterval'): void {
    this.#replace(globalThis, source, (callback: (...args: unknown[]) => void, ms = 0, ...args: unknown[]) => {
      // A real handle, so that callers can unref it.
      const handle = realSetTimeout(() => undefined, NEVER_MS);
      const afterMs = Math.max(1, ms);
      const periodMs = source === 'setInterval' ? afterMs : undefined;
      this.#timers.set(handle, { dueMs: this.#elapsedMs + afterMs, periodMs, run: () => callback(...args) });
      return handle;
    });
    this.#replace(globalThis, source.replace('set', 'clear'), (handle: NodeJS.Timeout) => this.#clear(handle));
  }

  #clear(handle: NodeJS.Timeout): void {
    this.#timers.delete(handle);
    realClearTimeout(handle);
  }

  #replace(target: object, name: string, replacement: unknown): void {
    const original: unknown = Reflect.get(target, name);
    Reflect.set(target, name, replacement);
    this.#restorers.push(() => Reflect.set(target, name, original));
  }
}
