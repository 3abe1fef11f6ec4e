import { setTimeout as delay } from 'node:timers/promises';
import { Counts, Latencies, sum } from '../report/statistics.ts';
import type { Connect } from './http-connection.ts';

/** One connection's requests in send order: a pre-signed array, or an object that signs each when it is due. */
export interface RequestSource {
  readonly length: number;
  at(index: number): Buffer | undefined;
}

export interface PacedLoadOptions {
  readonly connect: Connect;
  readonly requests: readonly RequestSource[];
  /** Total request rate across all connections. */
  readonly perS: number;
  /** Delay of the first request. */
  readonly afterMs?: number;
  readonly stop: AbortSignal;
}

const TICK_MS = 1;
const LAST_REPLY_MS = 2000;

/** Open-loop load: each request has a scheduled time, and is never retried. */
export async function runPacedLoad({ connect, requests, perS, afterMs = 0, stop }: PacedLoadOptions) {
  const result = {
    /** Number of scheduled requests, with or without a response. */
    due: sum(requests.map(({ length }) => length)),
    accepted: 0,
    /** Counts of statuses other than 202; status 0 is a broken connection. */
    rejected: new Counts<number>(),
    /** Measured from the scheduled time, which avoids coordinated omission, and from the actual send. */
    sinceDue: new Latencies(),
    sinceSent: new Latencies(),
  };
  const startMs = performance.now() + afterMs;
  const everyMs = (1000 * requests.length) / perS;
  const connections = requests.map((own, index) => {
    const dueAt = (position: number) => startMs + everyMs * (position + index / requests.length);
    let sent = 0;
    return connect(index, {
      next: () => (sent < own.length && performance.now() >= dueAt(sent) ? own.at(sent++) : 'later'),
      replied: ({ status }, sentAtMs, nowMs) => {
        if (status === 202) result.accepted += 1;
        else result.rejected.add(status);
        result.sinceDue.record(nowMs - dueAt(sent - 1));
        result.sinceSent.record(nowMs - sentAtMs);
      },
      broken: () => result.rejected.add(0),
    });
  });
  const endMs = startMs + everyMs * (requests[0]?.length ?? 0) + LAST_REPLY_MS;
  try {
    await Promise.all(connections.map((connection) => connection.open()));
    while (performance.now() < endMs && result.sinceSent.count < result.due) {
      for (const connection of connections) connection.resume();
      await delay(TICK_MS);
      stop.throwIfAborted();
    }
  } finally {
    for (const connection of connections) connection.abort('the time is over');
  }
  return result;
}
