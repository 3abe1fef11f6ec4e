import type { Registry } from 'prom-client';
import type { Pool } from 'pg';
import { MetricFactory } from '../metrics/metric-factory.ts';

type PoolCounts = Pick<Pool, 'idleCount' | 'totalCount' | 'waitingCount'>;

export class PoolMetrics {
  readonly #pools = new Map<string, PoolCounts>();

  constructor(registry: Registry) {
    const metrics = new MetricFactory(registry);
    metrics.labelledGauge(
      'postgres_pool_connections',
      'Database connections by pool and state (`idle` or `used`).',
      ['pool', 'state'],
      () =>
        [...this.#pools].flatMap(([pool, { idleCount, totalCount }]) => [
          [{ pool, state: 'idle' }, idleCount] as const,
          [{ pool, state: 'used' }, totalCount - idleCount] as const,
        ]),
    );
    metrics.labelledGauge(
      'postgres_pool_waiting_requests',
      'Requests waiting for a database connection, by pool.',
      ['pool'],
      () => [...this.#pools].map(([pool, { waitingCount }]) => [{ pool }, waitingCount]),
    );
  }

  watch(name: string, pool: PoolCounts): void {
    this.#pools.set(name, pool);
  }
}
