import type { TemplatedApp } from '../../../platform/http/uws.ts';

/** Counts the open connections of a uWebSockets app. */
export class OpenConnections {
  #count = 0;
  #onAllClosed: (() => void) | undefined;

  constructor(app: TemplatedApp) {
    app.filter((_response, change) => {
      this.#count += Number(change);
      if (this.#count === 0) this.#onAllClosed?.();
    });
  }

  get count(): number {
    return this.#count;
  }

  /** Resolves when all connections have closed or the timeout has passed. */
  async waitUntilClosed(timeoutMs: number): Promise<void> {
    if (this.#count === 0) return;
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, timeoutMs);
      this.#onAllClosed = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}
