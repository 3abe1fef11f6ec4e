import { ConsumerGroupReader } from '../../platform/redis/consumer-group-reader.ts';
import type { Redis } from '../../platform/redis/open-redis.ts';
import type { StreamEntry } from '../../platform/redis/stream-reply.ts';

const READ_COUNT = 200;
const CONSUMER = 'worker';

export interface StreamConnections {
  /** Dedicated connection for blocking reads. */
  readonly reader: Redis;
  readonly redis: Redis;
  readonly blockMs?: number;
}

interface StoredStream<Item> {
  readonly name: string;
  readonly group: string;
  /** Name of the entry field that holds the payload. */
  readonly field: string;
  /** Parses an entry. Logs and returns undefined if it is malformed. */
  readonly parse: (entry: StreamEntry) => Item | undefined;
  readonly store: (items: readonly Item[]) => Promise<void>;
}

/** Copies a Redis stream to the database, acknowledging entries after they are stored. */
export class StreamToDatabaseLoop<Item> {
  readonly #redis: Redis;
  readonly #stream: StoredStream<Item>;
  readonly #reader: ConsumerGroupReader;

  constructor({ redis, ...reading }: StreamConnections, stream: StoredStream<Item>) {
    this.#redis = redis;
    this.#stream = stream;
    const { group, field } = stream;
    this.#reader = new ConsumerGroupReader({ ...reading, group, consumer: CONSUMER, field, count: () => READ_COUNT });
  }

  /** @param token this worker's fencing token for the stream */
  async pass(token: number, stop?: AbortSignal): Promise<void> {
    const { name } = this.#stream;
    await this.#reader.pass(
      new Map([[name, token]]),
      (streams) => this.#storeAndAcknowledge(streams.get(name) ?? []),
      stop,
    );
  }

  async #storeAndAcknowledge(entries: readonly StreamEntry[]): Promise<void> {
    const { name, group, parse, store } = this.#stream;
    await store(entries.map(parse).filter((item) => item !== undefined));
    await this.#redis.xack(name, group, ...entries.map(({ id }) => id));
  }
}
