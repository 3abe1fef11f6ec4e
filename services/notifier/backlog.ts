import type { DatabaseStore } from '../../control/stores.ts';
import { parseCursor } from '../../contracts/alerts/cursor.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import type { GaugeSamples } from '../../platform/metrics/metric-factory.ts';
import type { Redis } from '../../platform/redis/open-redis.ts';
import type { NotifierGauges } from './metrics.ts';
import { notificationLogFields } from './store/notifier-store.ts';

interface ChannelBacklog {
  readonly id: string;
  readonly waiting: number;
  readonly oldest_s: number;
  readonly failing: number;
}

/** Backlog metrics: deliveries that are due but not sent, as of the last `refresh`. */
export class BacklogMetrics implements NotifierGauges {
  readonly #stores: DatabaseStore;
  readonly #redis: Redis;
  #channels: readonly ChannelBacklog[] = [];
  #streamLagS = 0;
  #historyLagS = 0;

  constructor(stores: DatabaseStore, redis: Redis) {
    this.#stores = stores;
    this.#redis = redis;
  }

  readonly waiting = (): GaugeSamples<'channel'> => this.#read('waiting');
  readonly oldestSeconds = (): GaugeSamples<'channel'> => this.#read('oldest_s');
  readonly failing = (): GaugeSamples<'channel'> => this.#read('failing');
  readonly streamLagSeconds = (): number => this.#streamLagS;

  readonly historyLagSeconds = (): number => this.#historyLagS;

  async refresh(): Promise<void> {
    const cursor = await this.#redis.hget(redisKeys.notifyLog, notificationLogFields.cursor);
    this.#streamLagS = await this.#ageOfFirst(
      redisKeys.alerts,
      cursor === null ? '-' : `(${String(JSON.parse(cursor))}`,
    );
    this.#historyLagS = await this.#ageOfFirst(redisKeys.notifyHistory, '-');
    // Metrics need no token, so the id of an operator's own phone loses the username in its middle.
    const { rows } = await this.#stores.database.query<ChannelBacklog>(
      `SELECT CASE WHEN c.owner IS NULL THEN c.id ELSE regexp_replace(c.id, '-.*-', '-') END AS id,
         count(d.id)::int AS waiting, coalesce(extract(epoch FROM now() - min(d.wanted_at)), 0)::float8 AS oldest_s,
         (c.failing_since IS NOT NULL AND NOT c.disabled)::int AS failing
       FROM channels c LEFT JOIN deliveries d ON d.channel_id = c.id AND d.state = 'waiting' AND d.wanted_at <= now()
       GROUP BY c.id ORDER BY c.id`,
    );
    this.#channels = rows;
  }

  async #ageOfFirst(stream: string, from: string): Promise<number> {
    const [first] = await this.#redis.xrange(stream, from, '+', 'COUNT', 1);
    const atMs = parseCursor(first?.[0] ?? '')?.ms;
    return atMs === undefined ? 0 : Math.max(0, Date.now() - atMs) / 1000;
  }

  #read(field: 'waiting' | 'oldest_s' | 'failing'): GaugeSamples<'channel'> {
    return this.#channels.map((channel) => [{ channel: channel.id }, channel[field]]);
  }
}
