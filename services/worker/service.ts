import { randomUUID } from 'node:crypto';
import type { Registry } from 'prom-client';
import { AdminServer } from '../../platform/http/admin-server.ts';
import { LoopMetrics } from '../../platform/lifecycle/loop-metrics.ts';
import { RunLoop } from '../../platform/lifecycle/run-loop.ts';
import type { ServiceContext } from '../../platform/lifecycle/run-service.ts';
import { within } from '../../platform/lifecycle/within.ts';
import { createMetricsRegistry } from '../../platform/metrics/registry.ts';
import { PoolMetrics } from '../../platform/postgres/pool-metrics.ts';
import { SecurityEventStore } from '../../platform/postgres/security-event-store.ts';
import { checkRedisIsSafe, claimShardCount } from '../../platform/redis/check-redis.ts';
import { openRedis, openSubscriber, waitForRedis, type Redis } from '../../platform/redis/open-redis.ts';
import { RedisMetrics } from '../../platform/redis/redis-metrics.ts';
import { RegistryWatch } from '../../platform/redis/registry-watch.ts';
import { AlertStore } from './alerts/alert-store.ts';
import { AlertPruner } from './alerts/alert-pruner.ts';
import { StoreAlertsLoop } from './alerts/store-alerts-loop.ts';
import { storePastAlerts } from './alerts/store-past-alerts.ts';
import { createAuditLoops } from './audit/audit-loops.ts';
import { ClocksWatch } from './clocks/clocks-watch.ts';
import type { WorkerConfig } from './config.ts';
import { openWorkerDatabases } from './databases.ts';
import { createDetection } from './detection.ts';
import { RegistryView } from './detect/registry-view.ts';
import { StatisticsLoop } from './statistics/statistics-loop.ts';
import { StatisticsStore } from './statistics/statistics-store.ts';
import { EvidenceLoop } from './evidence/evidence-loop.ts';
import { passUnderLease } from './lease/leased-pass.ts';
import { Leases } from './lease/leases.ts';
import { BacklogMonitor } from './log/backlog-monitor.ts';
import { startLogLoops } from './log/log-loops.ts';
import { createWorkerMetrics, registerWorkerReadings } from './metrics.ts';
import { PartitionCreator } from '../../platform/postgres/partitions.ts';
import { createPersistLoops } from './persist/persist-loops.ts';
import { Storing } from './persist/storing.ts';
import { PositionFollower } from './project/position-follower.ts';
import { Projector } from './project/projector.ts';
import { CarryOutLoop } from './requests/carry-out-loop.ts';
import { createRetentionLoops } from './retention/retention-loops.ts';
import { StoreSecurityEventsLoop } from './security/store-security-events-loop.ts';
import type { WorkerContext, WorkerLoop } from './worker-context.ts';

const REDIS_START_TIMEOUT_MS = 20_000;
/** A change of the registry reaches Redis within this time. */
const PROJECT_EVERY_MS = 250;
const PRUNE_ALERTS_EVERY_MS = 60_000;
const STORE_PAST_ALERTS_EVERY_MS = 500;
const KEEP_EVIDENCE_EVERY_MS = 2000;
const WATCH_CLOCKS_EVERY_MS = 60_000;
/** What statistics are behind. */
const STORE_FIGURES_EVERY_MS = 5000;
/** Below the time between two scrapes. */
const MEASURE_EVERY_MS = 2000;
/**
 * How far behind its newest report a mobile device may be in the registry. Ingest and detection read every device anew after
 * each change of the registry, so that this is also how often a fleet that moves makes them.
 */
const FOLLOW_POSITIONS_EVERY_MS = 10_000;

/**
 * A server that does not answer holds nobody up who wants to stop: what was not finished is done again by whoever has the shards
 * next. The rest of the time to stop is for what is closed afterwards, each pool of database connections by itself.
 */
const FINISH_WITHIN_MS = 2500;

export async function startWorker(service: ServiceContext<WorkerConfig>): Promise<void> {
  const { config, log, resources, fail } = service;
  const registry = createMetricsRegistry('worker');
  const context = await openContext(service, registry);
  const { leases } = context;
  const detection = createDetection(context, await openRegistryView(service, context));
  const { redis, shards, metrics, connections, pools } = context;
  const storing = new Storing({ metrics, connections, pools, fail });
  resources.defer('storing', () => storing.close());
  const projector = new Projector(redis, context.databases.read, shards.length, context);
  const backlogs = new BacklogMonitor(redis, leases, shards);
  const clocks = new ClocksWatch(context.databases.read);
  const loopMetrics = new LoopMetrics(registry);
  const loops = [
    ...(await startLogLoops(context)),
    ...createRegistryLoops(context, projector),
    ...createAuditLoops(context),
    { name: 'measure backlogs', pauseMs: MEASURE_EVERY_MS, pass: () => backlogs.refresh() },
    { name: 'watch clocks', pauseMs: WATCH_CLOCKS_EVERY_MS, pass: () => clocks.look() },
    { name: 'leases', pauseMs: leases.checkIntervalMs, pass: () => leases.check() },
    ...createPersistLoops(context, storing, {
      detectLagMs: detection.maxLagMs,
      storeLagS: () => backlogs.storeLagS,
    }),
    ...createRetentionLoops(context),
    ...detection.loops,
    ...createStreamLoops(context),
  ].map((options) => ({ name: options.name, loop: new RunLoop({ ...options, log, metrics: loopMetrics }) }));
  registerWorkerReadings(registry, {
    leases: () => leases.held,
    pendingEntries: () => backlogs.pendingEntries,
    lagSeconds: () => backlogs.lagSeconds,
    deadLetters: () => backlogs.deadLetters,
    detectLagSeconds: detection.lagSeconds,
    associateLagSeconds: detection.associateLagSeconds,
    projectionStaleSeconds: () => projector.staleSeconds,
    registryVersion: () => projector.version,
    shards: () => shards.length,
    clocksOff: () => clocks.off,
  });
  const open = new Set(loops.map(({ name }) => name));
  const finish = async (): Promise<void> => {
    const closed = new Map(loops.map(({ name, loop }) => [name, loop.close().finally(() => open.delete(name))]));
    // Shards are handed over as soon as detection has ended: what is on its way to the database may take longer.
    try {
      await Promise.all([...detection.loops.map(({ name }) => closed.get(name)), closed.get('leases')]);
      await detection.checkpoint();
      await leases.release();
    } finally {
      await Promise.all(closed.values());
    }
  };
  const end = async (): Promise<void> => {
    await within(FINISH_WITHIN_MS, finish());
    if (open.size > 0) log.warn({ loops: [...open] }, 'stopped in the middle of work, which is done again');
  };
  resources.defer('loops', end, () => [...open]);

  const admin = new AdminServer({
    host: config.TELLTALE_WORKER_HOST,
    port: config.TELLTALE_WORKER_ADMIN_PORT,
    setting: 'TELLTALE_WORKER_ADMIN_PORT',
    registry,
    unready: () => loops.filter(({ loop }) => !loop.healthy).map(({ name }) => `the loop "${name}" fails`),
  });
  resources.defer('admin server', () => admin.close());
  await admin.listen();
  // Once nothing can keep this worker from starting any more: one that cannot start takes no shards from others.
  await leases.check();
  for (const { loop } of loops) loop.start();
}

async function openContext(
  { config, log, resources }: ServiceContext<WorkerConfig>,
  registry: Registry,
): Promise<WorkerContext> {
  const metrics = createWorkerMetrics(registry);
  const connections = new RedisMetrics(registry);
  const open = (name: string): Redis => {
    const connection = openRedis({ url: config.REDIS_URL, name, mode: 'offline-queue' }, log);
    resources.defer(`Redis ${name}`, () => connection.disconnect());
    return connections.watch(name, connection);
  };
  const redis = open('worker');
  await waitForRedis(redis, REDIS_START_TIMEOUT_MS);
  await checkRedisIsSafe(redis, 'worker');
  await claimShardCount(redis, config.TELLTALE_SHARDS);
  const pools = new PoolMetrics(registry);
  const databases = openWorkerDatabases(config.DATABASE_URL, { log, resources, metrics: pools });
  const shards = Array.from({ length: config.TELLTALE_SHARDS }, (_, shard) => shard);
  const leases = new Leases(
    redis,
    {
      worker: randomUUID(),
      tags: [...shards, 'alerts', 'registry', 'security', 'triggers'],
      lastsMs: config.TELLTALE_WORKER_LEASE_MS,
    },
    { metrics, log },
  );
  return { config, log, metrics, connections, pools, redis, openRedis: open, databases, leases, shards };
}

async function openRegistryView(
  { config, log, resources }: ServiceContext<WorkerConfig>,
  { redis, connections }: WorkerContext,
): Promise<RegistryView> {
  const view = new RegistryView(redis, log);
  const name = 'worker-subscriber';
  const subscriber = connections.watch(name, openSubscriber({ url: config.REDIS_URL, name }, log));
  resources.defer('Redis subscriber', () => subscriber.disconnect());
  await waitForRedis(subscriber, REDIS_START_TIMEOUT_MS);
  const watch = new RegistryWatch({
    redis,
    subscriber,
    onChange: () => view.clear(),
    onCompleted: () => view.clearRules(),
    log,
  });
  resources.defer('registry watch', () => watch.close());
  await watch.start();
  return view;
}

/** What brings the registry from the database to Redis, and what devices say of themselves into it. */
function createRegistryLoops({ databases }: WorkerContext, projector: Projector): readonly WorkerLoop[] {
  const follower = new PositionFollower(databases.write);
  return [
    { name: 'project', pauseMs: PROJECT_EVERY_MS, pass: () => projector.check() },
    { name: 'follow positions', pauseMs: FOLLOW_POSITIONS_EVERY_MS, pass: () => follower.check() },
  ];
}

/** The streams that are not a shard's, each worked on by one worker. */
function createStreamLoops(context: WorkerContext): readonly WorkerLoop[] {
  const { redis, openRedis: open, databases, leases } = context;
  const { write } = databases;
  const alertStore = new AlertStore(write);
  const alerts = new StoreAlertsLoop({ reader: open('worker-alerts'), redis }, alertStore, context);
  const requests = new CarryOutLoop({ reader: open('worker-requests'), redis }, { database: write }, context);
  const events = new StoreSecurityEventsLoop(
    { reader: open('worker-security'), redis },
    new SecurityEventStore(write),
    context,
  );
  const prune = new AlertPruner(redis);
  const figures = new StatisticsLoop(redis, context.shards, new StatisticsStore(write), new PartitionCreator(write));
  const evidence = new EvidenceLoop({ redis, ...databases }, context.shards);
  return [
    {
      name: 'prune alerts',
      pauseMs: PRUNE_ALERTS_EVERY_MS,
      pass: passUnderLease(leases, 'alerts', () => prune.pass()),
    },
    { name: 'store alerts', pass: passUnderLease(leases, 'alerts', (token) => alerts.pass(token)) },
    {
      name: 'store past alerts',
      pauseMs: STORE_PAST_ALERTS_EVERY_MS,
      pass: passUnderLease(leases, 'alerts', () => storePastAlerts(redis, alertStore, context.log)),
    },
    {
      name: 'keep evidence',
      pauseMs: KEEP_EVIDENCE_EVERY_MS,
      pass: passUnderLease(leases, 'alerts', (_token, stop) => evidence.pass(stop)),
    },
    {
      name: 'carry out requests',
      pass: passUnderLease(leases, 'registry', (token, stop) => requests.pass(token, stop)),
    },
    { name: 'store security events', pass: passUnderLease(leases, 'security', (token) => events.pass(token)) },
    {
      name: 'store figures',
      pauseMs: STORE_FIGURES_EVERY_MS,
      pass: passUnderLease(leases, 'registry', () => figures.pass()),
    },
  ];
}
