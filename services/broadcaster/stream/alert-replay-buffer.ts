import { compareCursors, type StreamCursor } from '../../../contracts/alerts/cursor.ts';
import type { AlertStreamEntry } from './alert-entry.ts';

export interface ReplayBufferLimits {
  readonly count: number;
  readonly ageMs: number;
}

/**
 * Expired entries are removed from the array in batches of this size. Also the number of recent entries with cached
 * messages.
 */
const COMPACT_AT = 1024;

/** In-memory buffer of the newest stream entries, from which resuming subscribers are served without querying Redis. */
export class AlertReplayBuffer {
  readonly epoch: string;
  readonly #limits: ReplayBufferLimits;
  /** Valid from index `#first` on. */
  #entries: AlertStreamEntry[] = [];
  #first = 0;
  #floor: StreamCursor;
  #end: StreamCursor;

  /**
   * @param floor every entry after this cursor is in the window
   * @param end the stream's last cursor
   */
  constructor(epoch: string, limits: ReplayBufferLimits, floor: StreamCursor, end: StreamCursor) {
    this.epoch = epoch;
    this.#limits = limits;
    this.#floor = floor;
    this.#end = end;
  }

  /** The oldest cursor from which a subscriber can resume without a gap. */
  get floor(): StreamCursor {
    return this.#floor;
  }

  /** The cursor of the last processed entry. */
  get end(): StreamCursor {
    return this.#end;
  }

  get size(): number {
    return this.#entries.length - this.#first;
  }

  append(entry: AlertStreamEntry): void {
    this.#entries.push(entry);
    this.#end = entry.at;
    this.#entries.at(-1 - COMPACT_AT)?.dropMessageCache();
    while (this.size > this.#limits.count) this.#dropFirst();
  }

  /** Advances the end past an unreadable entry. */
  skipTo(at: StreamCursor): void {
    this.#end = at;
  }

  dropOlderThan(nowMs: number): void {
    const oldestMs = nowMs - this.#limits.ageMs;
    while ((this.#entries[this.#first]?.at.ms ?? Infinity) < oldestMs) this.#dropFirst();
  }

  /** The first entry after the cursor. */
  after(cursor: StreamCursor): AlertStreamEntry | undefined {
    let [low, high] = [this.#first, this.#entries.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      const entry = this.#entries[middle];
      if (entry !== undefined && compareCursors(entry.at, cursor) <= 0) low = middle + 1;
      else high = middle;
    }
    return this.#entries[low];
  }

  #dropFirst(): void {
    const entry = this.#entries[this.#first];
    if (entry === undefined) return;
    this.#floor = entry.at;
    this.#first += 1;
    if (this.#first < COMPACT_AT) return;
    this.#entries = this.#entries.slice(this.#first);
    this.#first = 0;
  }
}
