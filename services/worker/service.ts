import { randomUUID } from 'node:crypto';
import type { Registry } from 'prom-client';
import { setArchiveUrl } from '../../platform/archive/read-block.ts';
import { AdminServer } from '../../platform/http/admin-server.ts';
import { LoopMetrics } from '../../platform/lifecycle/loop-metrics.ts';
import { UNTIL_COMMIT } from '../../platform/lifecycle/solo.ts';
import { RunLoop } from '../../platform/lifecycle/run-loop.ts';
import type { ServiceContext } from '../../platform/lifecycle/run-service.ts';
import { awaitWithTimeout } from '../../platform/lifecycle/await-with-timeout.ts';
import { stretchable } from '../../platform/lifecycle/deadlines.ts';
import { createMetricsRegistry } from '../../platform/metrics/registry.ts';
import { PoolMetrics } from '../../platform/postgres/pool-metrics.ts';
import { SecurityEventStore } from '../../platform/postgres/security-event-store.ts';
import { assertSafeRedisConfig, initOrVerifyShardCount } from '../../platform/redis/check-redis.ts';
import { openRedis, openSubscriber, waitForRedis, type Redis } from '../../platform/redis/open-redis.ts';
import { reportProcess } from '../../platform/redis/process-report.ts';
import { RedisMetrics } from '../../platform/redis/redis-metrics.ts';
import { RegistryVersionWatcher } from '../../platform/redis/registry-version-watcher.ts';
import { AlertStore } from '../../control/alerting/alerts/alert-store.ts';
import { AlertStatePruner } from './alerts/alert-state-pruner.ts';
import { StoreAlertsLoop } from './alerts/store-alerts-loop.ts';
import { storePastAlerts } from './alerts/store-past-alerts.ts';
import { createAuditLoops } from './audit/audit-loops.ts';
import { ClockSkewMonitor } from './clocks/clock-skew-monitor.ts';
import type { WorkerConfig } from './config.ts';
import { openWorkerDatabasePools } from './databases.ts';
import { createDetectionLoops } from './detection.ts';
import { DetectionRegistryCache } from './detect/registry-cache.ts';
import { StatisticsLoop } from './statistics/statistics-loop.ts';
import { StatisticsStore } from './statistics/statistics-store.ts';
import { ExcursionLoop } from './evidence/excursion-loop.ts';
import { EvidenceLoop } from './evidence/evidence-loop.ts';
import { whileLeaseHeld } from './lease/leased-pass.ts';
import { Leases } from './lease/leases.ts';
import { StreamBacklogMonitor } from './log/backlog-monitor.ts';
import { startShardLogMaintenance } from './log/log-loops.ts';
import { createWorkerMetrics, registerWorkerGauges } from './metrics.ts';
import { PartitionCreator } from '../../platform/postgres/partitions.ts';
import { Activity } from '../../platform/lifecycle/ticks.ts';
import { createPersistLoops } from './persist/persist-loops.ts';
import { startStorageThread } from './persist/storage-thread.ts';
import { hasBacklog } from './persist/throttle.ts';
import { CHUNK_FLAG_REFRESH_INTERVAL_MS, ChunkFeatureFlagPublisher } from './project/chunk-feature-flag.ts';
import { MobilePositionUpdater } from './project/position-follower.ts';
import { RegistryProjector } from './project/projector.ts';
import { RegistryRequestLoop } from './requests/registry-request-loop.ts';
import { createRetentionLoops } from './retention/retention-loops.ts';
import { StoreSecurityEventsLoop } from './security/store-security-events-loop.ts';
import type { WorkerContext, WorkerLoop } from './worker-context.ts';

const REDIS_START_TIMEOUT_MS = 20_000;
const PROJECTION_INTERVAL_MS = 250;
/** Upper bound on the delay before a registry change reaches Redis. */
const IDLE_PROJECTION_INTERVAL_MS = 500;
const STREAM_BLOCK_MS = 4000;
const PRUNE_ALERTS_INTERVAL_MS = 60_000;
const PAST_ALERTS_INTERVAL_MS = 500;
/** The alerts that become due in this time share their statements. */
const EVIDENCE_INTERVAL_MS = 4000;
const CLOCK_CHECK_INTERVAL_MS = 60_000;
/** Upper bound on how stale the fleet statistics are. */
const STATISTICS_INTERVAL_MS = 5000;
const BACKLOG_INTERVAL_MS = 2000;
/** Shorter than the Prometheus scrape interval. */
const IDLE_BACKLOG_INTERVAL_MS = 10_000;
/**
 * How stale a mobile device's registry position may be. Each update makes ingest and detection reload their device
 * caches.
 */
const MOBILE_POSITIONS_INTERVAL_MS = 10_000;

/**
 * Time allowed for loops to finish at shutdown; the shards' next owner redoes unfinished work. The rest of the shutdown
 * deadline is for closing connection pools.
 */
const LOOP_SHUTDOWN_TIMEOUT_MS = 2500;

export async function startWorker(service: ServiceContext<WorkerConfig>): Promise<void> {
  const { config, log, resources, fail } = service;
  const registry = createMetricsRegistry('worker');
  const context = await openContext(service, registry);
  const { leases } = context;
  const detection = createDetectionLoops(context, await openRegistryView(service, context));
  resources.defer('association', detection.close);
  const { redis, shards } = context;
  const storage = startStorageThread(context, fail);
  resources.defer('storing', () => storage.close());
  const projector = new RegistryProjector(redis, context.databases.read, shards.length, context);
  const backlogs = new StreamBacklogMonitor(redis, leases, shards);
  const clocks = new ClockSkewMonitor(context.databases.read);
  const loopMetrics = new LoopMetrics(registry);
  const lags = { detectLagMs: detection.maxLagMs, storeLagS: () => backlogs.storeLagS };
  const checkLeases = () => leases.check({ isStarting: detection.isStarting(), isBehind: hasBacklog(lags) });
  const loops = [
    ...(await startShardLogMaintenance(context)),
    ...createRegistryLoops(context, projector),
    ...createAuditLoops(context),
    {
      name: 'measure backlogs',
      pauseMs: BACKLOG_INTERVAL_MS,
      idle: { pauseMs: IDLE_BACKLOG_INTERVAL_MS, until: context.activity.messages, doze: UNTIL_COMMIT },
      pass: () => backlogs.refresh(),
    },
    { name: 'watch clocks', pauseMs: CLOCK_CHECK_INTERVAL_MS, pass: () => clocks.refresh() },
    { name: 'leases', ...leases.pace, pass: checkLeases },
    ...createPersistLoops(context, storage, lags),
    ...createRetentionLoops(context),
    ...detection.loops,
    ...detection.backgroundLoops,
    ...createStreamLoops(context),
  ].map((options) => ({
    name: options.name,
    loop: new RunLoop({ ...options, log, retryOn: context.activity.reconnects, metrics: loopMetrics }),
  }));
  registerWorkerGauges(registry, {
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
    // Hand over the shards as soon as detection has stopped; database writes may take longer.
    try {
      await Promise.all([...detection.loops.map(({ name }) => closed.get(name)), closed.get('leases')]);
      await detection.checkpoint();
      await leases.release();
    } finally {
      await Promise.all(closed.values());
    }
  };
  const end = async (): Promise<void> => {
    await awaitWithTimeout(stretchable(LOOP_SHUTDOWN_TIMEOUT_MS), finish());
    if (open.size > 0) log.warn({ loops: [...open] }, 'stopped with unfinished work, which will be retried');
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
  // Acquire leases last, so that a worker that fails to start takes no shards from others.
  await checkLeases();
  for (const { loop } of loops) loop.start();
}

async function openContext(
  { config, log, resources }: ServiceContext<WorkerConfig>,
  registry: Registry,
): Promise<WorkerContext> {
  const metrics = createWorkerMetrics(registry);
  const connections = new RedisMetrics(registry);
  const activity = {
    messages: new Activity(),
    alerts: new Activity(),
    changes: new Activity(),
    reconnects: new Activity(),
  };
  const open = (name: string): Redis => {
    const connection = openRedis({ url: config.REDIS_URL, name, mode: 'offline-queue' }, log);
    resources.defer(`Redis ${name}`, () => connection.disconnect());
    connection.on('ready', activity.reconnects.note);
    return connections.watch(name, connection);
  };
  const redis = open('worker');
  await waitForRedis(redis, REDIS_START_TIMEOUT_MS);
  await assertSafeRedisConfig(redis, 'worker');
  await initOrVerifyShardCount(redis, config.TELLTALE_SHARDS);
  reportProcess(redis, 'worker', { config, log, resources }, config.TELLTALE_WORKER_WAIT_REPLICAS ?? 1);
  setArchiveUrl(config.TELLTALE_ARCHIVE_URL);
  const pools = new PoolMetrics(registry);
  const databases = openWorkerDatabasePools(config.DATABASE_URL, { log, resources, metrics: pools });
  const shards = Array.from({ length: config.TELLTALE_SHARDS }, (_, shard) => shard);
  const leases = new Leases(
    redis,
    {
      worker: randomUUID(),
      tags: [...shards, 'alerts', 'registry', 'security', 'triggers'],
      durationMs: config.TELLTALE_WORKER_LEASE_MS,
    },
    { metrics, log },
  );
  return { config, log, metrics, connections, pools, redis, openRedis: open, databases, leases, activity, shards };
}

async function openRegistryView(
  { config, log, resources }: ServiceContext<WorkerConfig>,
  { redis, connections }: WorkerContext,
): Promise<DetectionRegistryCache> {
  const view = new DetectionRegistryCache(redis, log);
  const name = 'worker-subscriber';
  const subscriber = connections.watch(name, openSubscriber({ url: config.REDIS_URL, name }, log));
  resources.defer('Redis subscriber', () => subscriber.disconnect());
  await waitForRedis(subscriber, REDIS_START_TIMEOUT_MS);
  const watch = new RegistryVersionWatcher({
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

/** Creates the loops that copy the registry and the chunk setting to Redis, and update mobile devices' positions. */
function createRegistryLoops(context: WorkerContext, projector: RegistryProjector): readonly WorkerLoop[] {
  const { databases, redis } = context;
  const idle = (pauseMs: number) => ({ pauseMs, until: context.activity.changes, lingerMs: 2000 });
  const chunkSwitch = new ChunkFeatureFlagPublisher(redis, databases.read);
  const positions = new MobilePositionUpdater(databases.write);
  return [
    {
      name: 'project',
      pauseMs: PROJECTION_INTERVAL_MS,
      idle: { ...idle(IDLE_PROJECTION_INTERVAL_MS), doze: UNTIL_COMMIT },
      pass: () => projector.check(),
    },
    {
      name: 'read chunk setting',
      pauseMs: CHUNK_FLAG_REFRESH_INTERVAL_MS,
      idle: { ...idle(2000), doze: { pauseMs: 30_000, until: projector.commits } },
      pass: () => chunkSwitch.readSetting(),
    },
    {
      name: 'publish chunk setting',
      pauseMs: CHUNK_FLAG_REFRESH_INTERVAL_MS,
      idle: idle(1000),
      pass: () => chunkSwitch.publish(),
    },
    {
      name: 'follow positions',
      pauseMs: MOBILE_POSITIONS_INTERVAL_MS,
      idle: { pauseMs: 60_000, until: context.activity.messages, lingerMs: 30_000 },
      pass: () => positions.check(),
    },
  ];
}

/** Creates the loops for the global (unsharded) streams, each run by the worker that holds its lease. */
function createStreamLoops(context: WorkerContext): readonly WorkerLoop[] {
  const { redis, openRedis: open, databases, leases, activity } = context;
  const { write } = databases;
  const connect = (name: string) => ({ reader: open(name), redis, blockMs: STREAM_BLOCK_MS });
  const stored = new AlertStore(write);
  const alertStore: Pick<AlertStore, 'store'> = { store: (all) => stored.store(all).then(activity.alerts.note) };
  const afterAlerts = { pauseMs: 30_000, until: activity.alerts, lingerMs: 70_000 };
  const alerts = new StoreAlertsLoop(connect('worker-alerts'), alertStore, context);
  const requests = new RegistryRequestLoop(connect('worker-requests'), { database: write }, context);
  const events = new StoreSecurityEventsLoop(connect('worker-security'), new SecurityEventStore(write), context);
  const prune = new AlertStatePruner(redis);
  const statistics = new StatisticsLoop(redis, context.shards, new StatisticsStore(write), new PartitionCreator(write));
  const excursions = new ExcursionLoop({ redis, ...databases }, context.shards);
  const evidence = new EvidenceLoop({ redis, ...databases }, context.shards);
  return [
    {
      name: 'prune alerts',
      pauseMs: PRUNE_ALERTS_INTERVAL_MS,
      pass: whileLeaseHeld(leases, 'alerts', () => prune.pass()),
    },
    { name: 'store alerts', pass: whileLeaseHeld(leases, 'alerts', (token, stop) => alerts.pass(token, stop)) },
    {
      name: 'store past alerts',
      pauseMs: PAST_ALERTS_INTERVAL_MS,
      idle: { pauseMs: 2000, until: activity.messages, lingerMs: 30_000, doze: UNTIL_COMMIT },
      pass: whileLeaseHeld(leases, 'alerts', () => storePastAlerts(redis, alertStore, context.log)),
    },
    {
      name: 'keep evidence',
      pauseMs: EVIDENCE_INTERVAL_MS,
      idle: afterAlerts,
      pass: whileLeaseHeld(leases, 'alerts', (_token, stop) => evidence.pass(stop)),
    },
    {
      name: 'measure excursions',
      pauseMs: EVIDENCE_INTERVAL_MS,
      idle: afterAlerts,
      pass: whileLeaseHeld(leases, 'alerts', (_token, stop) => excursions.pass(stop)),
    },
    {
      name: 'carry out requests',
      pass: whileLeaseHeld(leases, 'registry', (token, stop) => requests.pass(token, stop)),
    },
    {
      name: 'store security events',
      pass: whileLeaseHeld(leases, 'security', (token, stop) => events.pass(token, stop)),
    },
    {
      name: 'store figures',
      pauseMs: STATISTICS_INTERVAL_MS,
      idle: UNTIL_COMMIT,
      pass: whileLeaseHeld(leases, 'registry', () => statistics.pass()),
    },
  ];
}
