import { setTimeout as delay } from 'node:timers/promises';
import { Cluster } from 'ioredis';
import type { Redis } from './open-redis.ts';
import { parseStreamReply, type StreamEntry } from './stream-reply.ts';

export interface StreamReadOptions {
  /** Dedicated connection, because reads from a single server block. */
  readonly reader: Redis;
  readonly count: number;
  /** Name of the entry field to read. */
  readonly field: string;
  /** A longer wait for an entry, for a caller that has nothing else to do. Well below the socket timeout. */
  readonly blockMs?: number | undefined;
  /** False returns at once if there are no entries. */
  readonly waits?: boolean | undefined;
  /** Ends that wait by closing the connection, and the read fails. A group's next consumer begins with what was not acknowledged. */
  readonly stop?: AbortSignal | undefined;
  /** Reads as a consumer of this group. */
  readonly group?: { readonly name: string; readonly consumer: string };
}

const BLOCK_MS = 500;
/**
 * Poll interval in a cluster, where one command cannot block on streams in different slots. Adds half of it to the mean
 * alert latency.
 */
const POLL_MS = 20;

/** @param from the id to read after, by stream name */
export async function readStreams(
  options: StreamReadOptions,
  from: ReadonlyMap<string, string>,
): Promise<ReadonlyMap<string, readonly StreamEntry[]>> {
  const { reader, field, blockMs, stop, waits = true } = options;
  if (!(reader instanceof Cluster)) {
    const closesOn = blockMs === undefined || stop?.aborted === true ? undefined : stop;
    const close = (): void => reader.disconnect();
    closesOn?.addEventListener('abort', close);
    const waitMs = stop?.aborted === true ? BLOCK_MS : (blockMs ?? BLOCK_MS);
    const reading = read(options, from, waits ? waitMs : undefined);
    const reply = await reading.finally(() => closesOn?.removeEventListener('abort', close));
    // A reply that was under way still arrives, but its entries could no longer be acknowledged.
    closesOn?.throwIfAborted();
    return parseStreamReply(reply, field);
  }
  const replies = await Promise.allSettled([...from].map((each) => read(options, new Map([each]))));
  const streams = replies.flatMap((reply) =>
    reply.status === 'fulfilled' ? [...parseStreamReply(reply.value, field)] : [],
  );
  if (streams.every(([, entries]) => entries.length === 0)) {
    // Report a node's failure only if no other stream returned entries.
    const failed = replies.find((reply) => reply.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
    if (waits) await delay(POLL_MS);
  }
  return new Map(streams);
}

async function read(
  { reader, count, group }: StreamReadOptions,
  from: ReadonlyMap<string, string>,
  blockMs?: number,
): Promise<unknown> {
  const args = [
    ...['COUNT', count],
    ...(blockMs === undefined ? [] : ['BLOCK', blockMs]),
    ...['STREAMS', ...from.keys(), ...from.values()],
  ];
  // Uses `call`, because ioredis's typed overloads do not accept a dynamic argument list.
  return await (group === undefined
    ? reader.call('xread', args)
    : reader.call('xreadgroup', ['GROUP', group.name, group.consumer, ...args]));
}
