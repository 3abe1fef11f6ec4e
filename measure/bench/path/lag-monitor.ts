import { setTimeout as delay } from 'node:timers/promises';
import { DEFAULT_SHARD_COUNT } from '../../../contracts/redis/shard.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { DetectionLagReader } from '../../../services/ingest/overload/detection-lags.ts';
import { StreamBacklogMonitor } from '../../../services/worker/log/backlog-monitor.ts';

export interface LagSample {
  readonly atMs: number;
  /** Age of the oldest entry not yet evaluated by rules, in seconds. */
  readonly detectS: number;
  /** Age of the oldest entry not yet stored, in seconds. */
  readonly storeS: number;
}

const INTERVAL_MS = 250;

/** Samples detection and storage lag, taking the worst shard. */
export class LagMonitor {
  readonly #detection: DetectionLagReader;
  readonly #backlogs: StreamBacklogMonitor;
  readonly #lags: LagSample[] = [];

  constructor(redis: Redis) {
    const shards = Array.from({ length: DEFAULT_SHARD_COUNT }, (_, shard) => shard);
    this.#detection = new DetectionLagReader(redis, DEFAULT_SHARD_COUNT);
    // Pretend to hold every shard's lease.
    this.#backlogs = new StreamBacklogMonitor(redis, { tokenOf: () => 1 }, shards);
  }

  /** @param sinceMs time on the `performance.now()` clock */
  since(sinceMs: number): readonly LagSample[] {
    return this.#lags.filter(({ atMs }) => atMs >= sinceMs);
  }

  /** The lags that were never undercut during the last `ms`. */
  lowest(ms: number): Omit<LagSample, 'atMs'> {
    const end = this.since(performance.now() - ms);
    return { detectS: Math.min(...end.map((lag) => lag.detectS)), storeS: Math.min(...end.map((lag) => lag.storeS)) };
  }

  async run(stop: AbortSignal): Promise<void> {
    while (!stop.aborted) {
      const [detection] = await Promise.all([this.#detection.read(), this.#backlogs.refresh()]);
      this.#lags.push({
        atMs: performance.now(),
        detectS: Math.max(0, ...[...detection.values()].map(({ ms }) => ms)) / 1000,
        storeS: this.#backlogs.storeLagS,
      });
      await delay(INTERVAL_MS);
    }
  }
}
