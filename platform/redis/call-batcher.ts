import type { Redis } from './open-redis.ts';

interface QueuedItem<Item, Reply> {
  readonly item: Item;
  readonly settle: (reply: Reply) => void;
  readonly fail: (error: unknown) => void;
}

interface Slot<Item, Reply> {
  waiting: QueuedItem<Item, Reply>[];
  callsInFlight: number;
  scheduled: boolean;
}

export interface RedisCallBatcherOptions<Item, Reply> {
  readonly redis: Redis;
  readonly maxBatch: number;
  /**
   * Returns one result per item, in order, with an Error for a failed item. A rejection fails the batch and all queued
   * items.
   */
  readonly run: (items: readonly Item[]) => Promise<readonly (Reply | Error)[]>;
}

/**
 * Group commit: batches the items queued in one event-loop tick or while a call is in flight, because a call's system
 * calls and fsync cost several times as much as one item. In a cluster, each hash slot is batched separately.
 */
export class RedisCallBatcher<Item, Reply> {
  readonly #options: RedisCallBatcherOptions<Item, Reply>;
  readonly #slots = new Map<number, Slot<Item, Reply>>();

  constructor(options: RedisCallBatcherOptions<Item, Reply>) {
    this.#options = options;
  }

  get waiting(): number {
    return [...this.#slots.values()].reduce((sum, slot) => sum + slot.waiting.length, 0);
  }

  /** @param slotNumber equal for items whose keys share a hash tag */
  run(slotNumber: number, item: Item): Promise<Reply> {
    const slot = this.#slotOf(this.#options.redis.isCluster ? slotNumber : 0);
    return new Promise((settle, fail) => {
      slot.waiting.push({ item, settle, fail });
      this.#schedule(slot);
    });
  }

  #slotOf(slotNumber: number): Slot<Item, Reply> {
    let slot = this.#slots.get(slotNumber);
    if (slot === undefined) {
      slot = { waiting: [], callsInFlight: 0, scheduled: false };
      this.#slots.set(slotNumber, slot);
    }
    return slot;
  }

  /** Flushes after the current tick, which may queue more items. */
  #schedule(slot: Slot<Item, Reply>): void {
    if (slot.scheduled || slot.callsInFlight > 0 || slot.waiting.length === 0) return;
    slot.scheduled = true;
    setImmediate(() => {
      slot.scheduled = false;
      this.#flush(slot);
    });
  }

  #flush(slot: Slot<Item, Reply>): void {
    const { waiting } = slot;
    slot.waiting = [];
    const { maxBatch } = this.#options;
    for (let start = 0; start < waiting.length; start += maxBatch) {
      slot.callsInFlight += 1;
      void this.#call(slot, waiting.slice(start, start + maxBatch)).finally(() => {
        slot.callsInFlight -= 1;
        this.#schedule(slot);
      });
    }
  }

  async #call(slot: Slot<Item, Reply>, batch: readonly QueuedItem<Item, Reply>[]): Promise<void> {
    try {
      const replies = await this.#options.run(batch.map(({ item }) => item));
      if (replies.length !== batch.length) throw new Error('a batch returned the wrong number of results');
      for (const [index, reply] of replies.entries()) {
        if (reply instanceof Error) batch[index]?.fail(reply);
        else batch[index]?.settle(reply);
      }
    } catch (error) {
      // Fail the queued items too, rather than let them wait for the same timeout.
      const others = slot.waiting;
      slot.waiting = [];
      for (const waiting of [...batch, ...others]) waiting.fail(error);
    }
  }
}
