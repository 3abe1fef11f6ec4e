import { Redis, type Cluster, type RedisOptions as AnyOptions } from 'ioredis';
import { repeat } from '../lifecycle/ticks.ts';

const POLL_MS = 250;
const TIMEOUT_MS = 2000;
const RECONNECT_MS = 500;
/** A closed node leaves the client's pool only after its socket has closed. */
const CLOSE_MS = 20;

export type NodeOptions = Omit<AnyOptions, 'replyMapping'>;
type Node = readonly [host: string, port: number, ...rest: unknown[]];
type SlotRange = readonly [first: number, last: number, master: Node, ...replicas: Node[]];

/**
 * Notices a failover for all connections of a thread. A failed master sends no redirect, and ioredis's periodic refresh
 * opens a connection each time, for each client, and waits for one failed node after another.
 */
class ClusterWatch {
  readonly clients = new Set<Cluster>();
  readonly #seeds: readonly Redis[];
  readonly #stopPolling = repeat({ pauseMs: POLL_MS }, () => this.#poll());

  constructor(seeds: readonly NodeOptions[]) {
    this.#seeds = seeds.map((seed) =>
      new Redis({
        ...seed,
        connectTimeout: TIMEOUT_MS,
        socketTimeout: TIMEOUT_MS,
        disconnectTimeout: 0,
        enableOfflineQueue: false,
        retryStrategy: () => RECONNECT_MS,
      }).on('error', () => undefined),
    );
  }

  close(): void {
    this.#stopPolling();
    for (const seed of this.#seeds) seed.disconnect();
  }

  #poll(): void {
    const ready = this.#seeds.filter(({ status }) => status === 'ready');
    // The clients may know other nodes.
    if (ready.length === 0) for (const client of this.clients) client.refreshSlotsCache();
    for (const seed of ready) {
      seed.call('cluster', 'slots').then(
        (ranges) => this.clients.forEach((client) => follow(client, ranges as SlotRange[])),
        () => undefined,
      );
    }
  }
}

function follow(client: Cluster, ranges: readonly SlotRange[]): void {
  const addressOf = ([host, port]: Node): string => `${host}:${port}`;
  const isKnown = ([first, last, master]: SlotRange): boolean =>
    [first, last].every((slot) => client.slots[slot]?.[0] === addressOf(master));
  if (ranges.every(isKnown)) return;
  // Redis leaves failed nodes out. Closing them fails the commands that wait there, and keeps the refresh off them.
  const live = new Set(ranges.flatMap(([, , ...nodes]) => nodes.map(addressOf)));
  for (const node of client.nodes()) if (!live.has(`${node.options.host}:${node.options.port}`)) node.disconnect();
  setTimeout(() => client.refreshSlotsCache(), CLOSE_MS).unref();
}

const watches = new Map<string, ClusterWatch>();

/** Keeps the client's slot map current while it is connected. */
export function followFailovers(client: Cluster, seeds: readonly NodeOptions[]): Cluster {
  const key = seeds.map(({ host, port, password }) => [host, port, password]).join();
  const leave = (): void => {
    const watch = watches.get(key);
    if (watch?.clients.delete(client) !== true || watch.clients.size > 0) return;
    watch.close();
    watches.delete(key);
  };
  client.on('close', leave).on('end', leave);
  return client.on('ready', () => {
    const watch = watches.get(key) ?? new ClusterWatch(seeds);
    watches.set(key, watch);
    watch.clients.add(client);
  });
}
