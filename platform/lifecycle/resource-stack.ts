import type { Logger } from '../log/logger.ts';
import { awaitWithTimeout } from './await-with-timeout.ts';

/** Time since the start of closing after which best-effort steps get only their minimum; well within the drain deadline. */
const BEST_EFFORT_DEADLINE_MS = 3000;
/** Enough for one write to a healthy server. */
const MIN_BEST_EFFORT_MS = 200;

type Close = () => Promise<void> | void;

interface Resource {
  readonly name: string;
  readonly close: Close;
  readonly parts: () => readonly string[];
}

/** Closes resources in reverse order of opening. A failure to close one does not stop the others. */
export class ResourceStack {
  readonly #log: Logger;
  readonly #open: Resource[] = [];
  #closingSinceMs = 0;
  #closing: Promise<void> | undefined;

  constructor(log: Logger) {
    this.#log = log;
  }

  /** @param parts returns the names of sub-resources that are still open, for the shutdown timeout log */
  defer(name: string, close: Close, parts: () => readonly string[] = () => []): void {
    this.#open.push({ name, close, parts });
  }

  /**
   * For a step that waits for a server but is safe to abandon, such as a last write of statistics. These steps share one
   * deadline, because their own timeouts would add up to more than a shutdown may take.
   */
  deferBestEffort(name: string, close: () => Promise<void>): void {
    this.defer(name, async () => {
      const leftMs = this.#closingSinceMs + BEST_EFFORT_DEADLINE_MS - performance.now();
      const closing = close().then(() => true);
      const isClosed = await awaitWithTimeout(Math.max(MIN_BEST_EFFORT_MS, leftMs), closing);
      if (isClosed === undefined) this.#log.info({ resource: name }, 'stopped waiting for it to close');
    });
  }

  /** Names of the open resources, in closing order. */
  names(): string[] {
    return this.#open
      .map(({ name, parts }) => {
        const open = parts();
        return open.length === 0 ? name : `${name} (${open.join(', ')})`;
      })
      .reverse();
  }

  /** Concurrent calls share one shutdown. The stack can be reused afterwards. */
  close(): Promise<void> {
    this.#closing ??= this.#closeAll().finally(() => (this.#closing = undefined));
    return this.#closing;
  }

  async #closeAll(): Promise<void> {
    this.#closingSinceMs = performance.now();
    for (let resource = this.#open.at(-1); resource !== undefined; resource = this.#open.at(-1)) {
      try {
        await resource.close();
      } catch (error) {
        this.#log.error({ err: error, resource: resource.name }, 'could not be closed');
      }
      this.#open.pop();
    }
  }
}
