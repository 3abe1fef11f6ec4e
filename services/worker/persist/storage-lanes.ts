import { EventEmitter, once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';

/** Runs one pass of a lane over shards with their fencing tokens. Returns whether it found a backlog. */
export type LanePass = (lane: number, shards: ReadonlyMap<number, number>, stop: AbortSignal) => Promise<boolean>;

/** All lanes keep working for this long after a backlog. */
const SPREAD_MS = 30_000;
const NO_SHARDS_PAUSE_MS = 500;

/**
 * Assigns shards to storage lanes. A transaction costs as much as dozens of messages, so the first lane stores all
 * shards while it keeps up, and the others sleep. No shard is ever in two passes at once.
 */
export class StorageLanes {
  readonly #count: number;
  readonly #pass: LanePass;
  readonly #backlogs = new EventEmitter().setMaxListeners(0);
  #spreadUntilMs = -Infinity;
  #running = 0;

  constructor(count: number, pass: LanePass) {
    this.#count = count;
    this.#pass = pass;
  }

  /** @param held all shards of this worker */
  async pass(lane: number, held: ReadonlyMap<number, number>, stop: AbortSignal): Promise<void> {
    const isSpread = performance.now() < this.#spreadUntilMs;
    if (lane > 0 && !isSpread) {
      await once(this.#backlogs, 'found', { signal: stop }).catch(() => undefined);
      return;
    }
    const takesAll = !isSpread && this.#running === 0;
    const shards = takesAll ? held : new Map([...held].filter(([shard]) => shard % this.#count === lane));
    if (shards.size === 0) return await delay(NO_SHARDS_PAUSE_MS, undefined, { signal: stop }).catch(() => undefined);
    // A lane that fails keeps its shards, so that it retries its own entries.
    let needsAllLanes = !takesAll;
    this.#running += 1;
    try {
      needsAllLanes = await this.#pass(lane, shards, stop);
    } finally {
      this.#running -= 1;
      if (needsAllLanes) {
        this.#spreadUntilMs = performance.now() + SPREAD_MS;
        this.#backlogs.emit('found');
      }
    }
  }
}
