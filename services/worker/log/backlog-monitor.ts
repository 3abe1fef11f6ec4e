import { consumerGroups, redisKeys, type LeaseName } from '../../../contracts/redis/redis-keys.ts';
import type { GaugeSamples } from '../../../platform/metrics/metric-factory.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { createBacklogReader, type BacklogReader, type StreamBacklog } from '../../../platform/redis/stream-backlog.ts';
import type { HeldLeases } from '../lease/leases.ts';

interface WatchedStream {
  readonly lease: LeaseName;
  readonly labels: { readonly stream: string; readonly shard: string };
  readonly key: string;
  readonly group: string;
}

/** Periodically measures the backlog of the streams that this worker holds, for metrics and throttling. */
export class StreamBacklogMonitor {
  readonly #redis: Redis;
  readonly #held: HeldLeases;
  readonly #readBacklog: BacklogReader;
  readonly #streams: readonly WatchedStream[];
  readonly #shards: readonly number[];
  #backlogs: readonly (readonly [WatchedStream['labels'], StreamBacklog])[] = [];
  #deadLetters: readonly (readonly [{ readonly shard: string }, number])[] = [];

  constructor(redis: Redis, held: HeldLeases, shards: readonly number[]) {
    this.#redis = redis;
    this.#held = held;
    this.#readBacklog = createBacklogReader(redis);
    this.#shards = shards;
    const { persist, storeAlerts, executeRequests: carryOut, storeSecurityEvents } = consumerGroups;
    this.#streams = [
      ...shards.map((shard) => watched(shard, 'readings', redisKeys.readings(shard), persist)),
      watched('alerts', 'alerts', redisKeys.alerts, storeAlerts),
      watched('registry', 'requests', redisKeys.requests, carryOut),
      watched('security', 'security-events', redisKeys.securityEvents, storeSecurityEvents),
    ];
  }

  get pendingEntries(): GaugeSamples<'stream' | 'shard'> {
    return this.#backlogs.map(([labels, { entries }]) => [labels, entries]);
  }

  get lagSeconds(): GaugeSamples<'stream' | 'shard'> {
    return this.#backlogs.map(([labels, { ageS }]) => [labels, ageS]);
  }

  /** Age in seconds of the oldest reading that has not been stored yet. */
  get storeLagS(): number {
    return Math.max(0, ...this.#backlogs.map(([{ stream }, { ageS }]) => (stream === 'readings' ? ageS : 0)));
  }

  get deadLetters(): GaugeSamples<'shard'> {
    return this.#deadLetters;
  }

  /** Returns whether a stream is behind. */
  async refresh(): Promise<boolean> {
    const owned = this.#streams.filter(({ lease }) => this.#held.tokenOf(lease) !== undefined);
    const backlogs = await this.#readBacklog(owned);
    const shards = this.#shards.filter((shard) => this.#held.tokenOf(shard) !== undefined);
    this.#deadLetters = await Promise.all(
      shards.map(
        async (shard) => [{ shard: String(shard) }, await this.#redis.xlen(redisKeys.deadLetters(shard))] as const,
      ),
    );
    this.#backlogs = owned.flatMap(({ labels }, index) => {
      const backlog = backlogs[index];
      return backlog === undefined ? [] : [[labels, backlog] as const];
    });
    return this.#backlogs.some(([, { ageS }]) => ageS > 1);
  }
}

function watched(lease: LeaseName, stream: string, key: string, group: string): WatchedStream {
  return { lease, labels: { stream, shard: typeof lease === 'number' ? String(lease) : '' }, key, group };
}
