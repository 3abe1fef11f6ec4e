import type { Counter, Registry } from 'prom-client';
import { MetricFactory } from '../metrics/metric-factory.ts';

/** The minimal connection interface, so that a proxy for another thread's connection also fits. */
interface WatchedConnection {
  readonly status: string;
  on(event: 'end' | 'close', listener: () => void): unknown;
}

export class RedisMetrics {
  readonly #connections = new Map<string, WatchedConnection>();
  readonly #lost: Counter<'connection'>;

  constructor(registry: Registry) {
    const metrics = new MetricFactory(registry);
    this.#lost = metrics.counter(
      'redis_connections_lost_total',
      'Connections to Redis that were lost, including failed attempts to reconnect.',
      ['connection'],
    );
    metrics.labelledGauge('redis_connection_up', '1 for a working connection to Redis, else 0.', ['connection'], () =>
      [...this.#connections].map(([connection, redis]) => [{ connection }, redis.status === 'ready' ? 1 : 0]),
    );
  }

  /**
   * Starts tracking a connection and returns it.
   * @param connection its name, as in `CLIENT LIST`
   */
  watch<Connection extends WatchedConnection>(connection: string, redis: Connection): Connection {
    this.#connections.set(connection, redis);
    this.#lost.inc({ connection }, 0);
    let isEnded = false;
    redis.on('end', () => (isEnded = true));
    redis.on('close', () => {
      // Deferred so that a deliberate disconnect, which emits `end` next, is not counted.
      setImmediate(() => {
        if (!isEnded) this.#lost.inc({ connection });
      });
    });
    return redis;
  }
}
