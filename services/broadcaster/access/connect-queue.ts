const TICK_MS = 20;
/** Share of the queue that one address may fill at normal priority. Many phones share a carrier NAT address. */
const MAX_SHARE_PER_ADDRESS = 1 / 16;

export interface ConnectQueueSettings {
  /** Connections admitted per second. */
  readonly perS: number;
  /** Maximum time in the queue. Clients time out after it, so admitting them later is pointless. */
  readonly maxWaitS: number;
}

export interface PendingConnection {
  readonly address: string;
  readonly proceed: () => void;
  /** Called if the queue is full or the wait timed out. */
  readonly reject: () => void;
}

interface Waiting extends PendingConnection {
  /** Monotonic time at which the connection was queued. */
  readonly sinceMs: number;
}

/**
 * Rate-limits new connections with a FIFO queue, to absorb reconnect storms. Connections beyond an address's share get
 * the lowest priority and are evicted first, so that one address cannot starve the others.
 */
export class ConnectQueue {
  readonly #settings: ConnectQueueSettings;
  readonly #capacity: number;
  readonly #share: number;
  readonly #normal = new Set<Waiting>();
  readonly #overflow = new Set<Waiting>();
  readonly #countByAddress = new Map<string, number>();
  #tokens: number;
  #refilledAtMs = performance.now();
  #timer: NodeJS.Timeout | undefined;

  constructor(settings: ConnectQueueSettings) {
    this.#settings = settings;
    this.#capacity = settings.perS * settings.maxWaitS;
    this.#share = Math.max(1, Math.floor(this.#capacity * MAX_SHARE_PER_ADDRESS));
    this.#tokens = settings.perS;
  }

  get size(): number {
    return this.#normal.size + this.#overflow.size;
  }

  /**
   * Admits or rejects the connection, immediately (returning undefined) or later. The returned function dequeues it and
   * reports whether it was still queued.
   */
  enter(connection: PendingConnection): (() => boolean) | undefined {
    this.#refill();
    if (this.size === 0 && this.#tokens >= 1) {
      this.#tokens -= 1;
      connection.proceed();
      return undefined;
    }
    const count = this.#countByAddress.get(connection.address) ?? 0;
    const queue = count < this.#share ? this.#normal : this.#overflow;
    if (this.size >= this.#capacity) {
      const [displaced] = queue === this.#normal ? this.#overflow : [];
      if (displaced === undefined) {
        connection.reject();
        return undefined;
      }
      this.#remove(displaced);
      displaced.reject();
    }
    const waiting = { ...connection, sinceMs: performance.now() };
    queue.add(waiting);
    this.#countByAddress.set(connection.address, count + 1);
    this.#timer ??= setInterval(() => this.#drain(), TICK_MS);
    return () => this.#remove(waiting);
  }

  close(): void {
    clearInterval(this.#timer);
    this.#normal.clear();
    this.#overflow.clear();
    this.#countByAddress.clear();
  }

  #remove(waiting: Waiting): boolean {
    if (!this.#normal.delete(waiting) && !this.#overflow.delete(waiting)) return false;
    const { address } = waiting;
    const count = this.#countByAddress.get(address) ?? 0;
    if (count <= 1) this.#countByAddress.delete(address);
    else this.#countByAddress.set(address, count - 1);
    return true;
  }

  #refill(): void {
    const nowMs = performance.now();
    const { perS } = this.#settings;
    this.#tokens = Math.min(perS, this.#tokens + ((nowMs - this.#refilledAtMs) / 1000) * perS);
    this.#refilledAtMs = nowMs;
  }

  #drain(): void {
    this.#refill();
    const cutoffMs = performance.now() - this.#settings.maxWaitS * 1000;
    for (const queue of [this.#normal, this.#overflow]) {
      for (const waiting of queue) {
        if (waiting.sinceMs < cutoffMs) {
          this.#remove(waiting);
          waiting.reject();
        } else {
          if (this.#tokens < 1) break;
          this.#tokens -= 1;
          this.#remove(waiting);
          waiting.proceed();
        }
      }
    }
    if (this.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }
}
