import type { FastifyInstance } from 'fastify';
import type { Pool, PoolClient } from 'pg';
import type { Counter, Histogram, Registry } from 'prom-client';
import { LoopMetrics } from '../../platform/lifecycle/loop-metrics.ts';
import { MetricFactory, type GaugeSamples } from '../../platform/metrics/metric-factory.ts';

export interface ApiMetrics {
  readonly requests: Histogram<'method' | 'route' | 'status'>;
  readonly database: Histogram;
}

export interface ApiGauges {
  readonly sockets: () => number;
}

const DURATION_BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10];

export function createApiMetrics(registry: Registry): ApiMetrics {
  const metrics = new MetricFactory(registry);
  return {
    requests: metrics.histogram(
      'api_request_seconds',
      'Duration of API requests, by method, route and status.',
      DURATION_BUCKETS,
      ['method', 'route', 'status'],
    ),
    database: metrics.histogram(
      'api_database_seconds',
      'Duration of API database statements and transactions.',
      DURATION_BUCKETS,
    ),
  };
}

export interface TrafficMetrics {
  readonly unlogged: Counter;
}

export function createTrafficMetrics(registry: Registry): TrafficMetrics {
  return {
    unlogged: new MetricFactory(registry).counter(
      'api_requests_unlogged_total',
      'Requests dropped from the request log because its buffer was full.',
    ),
  };
}

export function registerTrafficGauges(registry: Registry, sizes: { readonly blocks: () => number }): void {
  new MetricFactory(registry).gauge(
    'api_visitor_blocks',
    'Addresses, accounts and countries that the API blocks.',
    sizes.blocks,
  );
}

const SIGN_IN_FAILURES = ['password', 'code', 'link', 'sso', 'rate-limited', 'blocked'] as const;
export type SignInFailure = (typeof SIGN_IN_FAILURES)[number];

export function createSignInMetrics(registry: Registry, sessions: () => GaugeSamples<'client'>) {
  const metrics = new MetricFactory(registry);
  metrics.labelledGauge('api_sessions', 'Active sessions of the whole installation, by client.', ['client'], sessions);
  const help = 'Failed sign-ins, by reason.';
  return { failures: metrics.initialisedCounter('api_sign_in_failures_total', help, 'reason', SIGN_IN_FAILURES) };
}

export function registerApiGauges(registry: Registry, sizes: ApiGauges): void {
  new MetricFactory(registry).gauge(
    'api_alert_sockets',
    'Open console connections to the alert stream.',
    sizes.sockets,
  );
}

/** Records request durations. Unrouted paths share the label `none` to bound cardinality. */
export function observeRequests(server: FastifyInstance, { requests }: ApiMetrics): void {
  server.addHook('onResponse', (request, reply, done) => {
    const { method } = request;
    const route = request.routeOptions.url ?? 'none';
    requests.observe({ method, route, status: String(reply.statusCode) }, reply.elapsedTime / 1000);
    done();
  });
}

/** Records how long a connection is held, which is one statement or one transaction. */
export function observeConnectionHoldTime(pool: Pool, { database }: ApiMetrics): void {
  const taken = new WeakMap<PoolClient, number>();
  pool.on('acquire', (client) => taken.set(client, performance.now()));
  pool.on('release', (_error, client) => {
    const sinceMs = taken.get(client);
    if (sinceMs !== undefined) database.observe((performance.now() - sinceMs) / 1000);
  });
}

/** Registers all metrics of the service without values, for generating docs/metrics.md. @public */
export function registerMetricsForDocs(registry: Registry): void {
  createApiMetrics(registry);
  registerApiGauges(registry, { sockets: () => 0 });
  createSignInMetrics(registry, () => []);
  createTrafficMetrics(registry);
  registerTrafficGauges(registry, { blocks: () => 0 });
  new LoopMetrics(registry);
}
