import type { Redis } from './open-redis.ts';
import { readStreams } from './read-streams.ts';
import type { StreamEntry } from './stream-reply.ts';

const PENDING_CHECK_INTERVAL_MS = 10_000;

export interface ConsumerGroupReaderOptions {
  /** Dedicated connection, because reads block. */
  readonly reader: Redis;
  readonly blockMs?: number | undefined;
  readonly group: string;
  /** Consumer name. The same in every process, so that a successor inherits the pending entries. */
  readonly consumer: string;
  /** Name of the entry field to read. */
  readonly field: string;
  /** Returns the maximum entries per stream; called before each read. */
  readonly count: () => number;
  /**
   * Interval for rechecking pending entries. A process that unknowingly lost its lease may have read entries and then
   * died.
   */
  readonly pendingCheckIntervalMs?: number;
}

/** Fencing token by stream name, for the streams that this process may read. */
export type FencingTokensByStream = ReadonlyMap<string, number>;

/** Reads streams as a consumer group. The caller acknowledges entries after processing them. */
export class ConsumerGroupReader {
  readonly #options: ConsumerGroupReaderOptions;
  /** Whether to read pending (delivered but unacknowledged) entries before new ones. */
  #unacknowledgedFirst = true;
  #pendingCheckedMs = -Infinity;
  #last: FencingTokensByStream = new Map();

  constructor(options: ConsumerGroupReaderOptions) {
    this.#options = options;
  }

  /** Reads one batch and passes it to `handle`. If `handle` rejects, the same entries are read again. */
  async pass(
    streams: FencingTokensByStream,
    handle: (entries: ReadonlyMap<string, readonly StreamEntry[]>) => Promise<void>,
    stop?: AbortSignal,
  ): Promise<void> {
    const nowMs = performance.now();
    const pendingCheckIntervalMs = this.#options.pendingCheckIntervalMs ?? PENDING_CHECK_INTERVAL_MS;
    if (hasNew(streams, this.#last) || nowMs - this.#pendingCheckedMs > pendingCheckIntervalMs) {
      this.#unacknowledgedFirst = true;
      this.#pendingCheckedMs = nowMs;
    }
    this.#last = streams;
    try {
      const entries = await this.#read([...streams.keys()], stop);
      if ([...entries.values()].every((inStream) => inStream.length === 0)) this.#unacknowledgedFirst = false;
      else await handle(entries);
    } catch (error) {
      this.#unacknowledgedFirst = true;
      throw error;
    }
  }

  async #read(
    streams: readonly string[],
    stop: AbortSignal | undefined,
  ): Promise<ReadonlyMap<string, readonly StreamEntry[]>> {
    const { reader, group, consumer, field, count, blockMs } = this.#options;
    const from = this.#unacknowledgedFirst ? '0' : '>';
    return await readStreams(
      { reader, count: count(), field, blockMs, stop, group: { name: group, consumer } },
      new Map(streams.map((stream) => [stream, from])),
    );
  }
}

/** Whether any stream was newly acquired, or reacquired under a new fencing token. */
function hasNew(streams: FencingTokensByStream, before: FencingTokensByStream): boolean {
  return [...streams].some(([stream, token]) => before.get(stream) !== token);
}
