import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { SERVICES } from '../../contracts/services.ts';
import { storeCounts } from '../../control/seismic/track-record/store-counts.ts';
import { HealthMonitor } from '../../control/system/health/monitor.ts';
import { setArchiveUrl } from '../../platform/archive/read-block.ts';
import { parseKeyRingSetting } from '../../platform/crypto/parse-key-ring-setting.ts';
import { AdminServer } from '../../platform/http/admin-server.ts';
import { loadServiceCredentials } from '../../platform/lifecycle/service-credentials.ts';
import { isSolo, stayAwake, UNTIL_COMMIT } from '../../platform/lifecycle/solo.ts';
import { LoopMetrics } from '../../platform/lifecycle/loop-metrics.ts';
import { RunLoop, type LoopOptions } from '../../platform/lifecycle/run-loop.ts';
import type { ServiceContext } from '../../platform/lifecycle/run-service.ts';
import { readSupervisor } from '../../platform/lifecycle/supervisor.ts';
import { AllowedAddresses } from '../../platform/sending/web/allowed-addresses.ts';
import { createMetricsRegistry } from '../../platform/metrics/registry.ts';
import { closePostgresPool, openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import { DatabaseChangeListener } from '../../platform/redis/database-changes.ts';
import { openRedis } from '../../platform/redis/open-redis.ts';
import { reportProcess } from '../../platform/redis/process-report.ts';
import { awaitWithTimeout } from '../../platform/lifecycle/await-with-timeout.ts';
import { stretchable } from '../../platform/lifecycle/deadlines.ts';
import { Activity } from '../../platform/lifecycle/ticks.ts';
import { TallyWriter } from '../../platform/redis/tallies.ts';
import { BacklogMetrics } from './backlog.ts';
import { createAlertAllowance } from './channels/fcm/alert-allowance.ts';
import { createTopicLedger } from './channels/fcm/topic-ledger.ts';
import { createChannelSenders } from './channels/open-senders.ts';
import { createCallLimiter } from './channels/twilio-call-limiter.ts';
import type { NotifierConfig } from './config.ts';
import { RoutingDirectory } from './directory/directory.ts';
import { NotifierRegistryCache } from './directory/registry-cache.ts';
import { Coordinator } from './dispatch/coordinator.ts';
import { AdminHealthNotifier } from './health/admin-health-notifier.ts';
import { DeadManSwitch } from './health/dead-man-switch.ts';
import { createDetectionRecorder } from './health/detection-periods.ts';
import { HealthReporter } from './health/health-watch.ts';
import { HeartbeatPinger } from './health/heartbeat.ts';
import { OutageTracker } from './health/outage-tracker.ts';
import { createAlertMapCache } from './map/create-map-cache.ts';
import {
  createNotifierMetrics,
  registerHealthGauges,
  registerNotifierGauges,
  registerResidentGauges,
} from './metrics.ts';
import { sendOutboxMessage } from './outbox/send-outbox-message.ts';
import { Preloader } from './preloader.ts';
import { answerPreviews } from './preview/preview-responder.ts';
import { HealthProbe } from './probe/health-probe.ts';
import { InstallationProbe } from './probe/installation-probe.ts';
import { withReplyButtons } from './replies/ask.ts';
import { openReplyReaders } from './replies/open-readers.ts';
import { Questions } from './replies/questions.ts';
import { ReplyWatch } from './replies/reply-watch.ts';
import { ReportMailer } from './reports/report-mailer.ts';
import { PUSH_LEASE_RENEWAL_MS, ResidentPush } from './residents/resident-push.ts';
import { writeTestEarthquake } from './send/earthquake/test-earthquake.ts';
import { ExcursionLookup } from './send/excursion-lookup.ts';
import { SendJobRunner } from './send/job-runner.ts';
import { SendQueue } from './send/send-queue.ts';
import { NotifierStore } from './store/notifier-store.ts';

export const PROBE_INTERVAL_MS = 10_000;
export const HEALTH_CHECK_INTERVAL_MS = 10_000;
const UNREADABLE_CHANNEL = 'it cannot open a channel: its TELLTALE_API_KEY_RING must be that of the API';
const PROBE_GRACE_PERIOD_MS = 20_000;
const INSTALLATION_PROBE_TIMEOUT_MS = 1000;
export const CHANNEL_CHECK_INTERVAL_MS = 20_000;
/** Shorter than the Prometheus scrape interval. */
const BACKLOG_INTERVAL_MS = 5000;
const HEARTBEAT_INTERVAL_MS = 1000 / 3;
const PROJECTION_INTERVAL_MS = 250;
/** While the database is unchanged, only time changes the directory: it drops the causes of old alerts. */
const PROJECTION_DOZE_MS = 15_000;
/** A solo notifier's Redis cannot lose the directory. */
const SOLO_PROJECTION_DOZE_MS = 60_000;
const SYNC_INTERVAL_MS = 100;
/** Pause of the heartbeat and the projection while there is nothing to send. */
const IDLE_INTERVAL_MS = 1000;
const PUSH_SYNC_INTERVAL_MS = 2000;
const OUTAGE_SYNC_INTERVAL_MS = 500;
const REPLY_WATCH_INTERVAL_MS = 1000;
const TRACK_RECORD_INTERVAL_MS = 30_000;
/** The notifier also starts without Redis, in order to report that. */
const FIRST_READ_TIMEOUT_MS = 1000;
/** Timeout for each shutdown phase. A send without a response by then is retried later with the same id. */
const STOP_TIMEOUT_MS = 1000;

export async function startNotifier({
  config,
  log,
  resources,
  pausesMs,
  fail,
}: ServiceContext<NotifierConfig>): Promise<void> {
  const registry = createMetricsRegistry('notifier');
  const metrics = createNotifierMetrics(registry);
  const loopMetrics = new LoopMetrics(registry);
  const keyRing = parseKeyRingSetting(config.TELLTALE_API_KEY_RING);
  const publicUrl = (config.TELLTALE_API_PUBLIC_URL ?? `http://127.0.0.1:${SERVICES.api.port}`).replace(/\/+$/, '');
  setArchiveUrl(config.TELLTALE_ARCHIVE_URL);
  const database = openPostgresPool(
    { url: config.DATABASE_URL, name: 'notifier', maxConnections: config.TELLTALE_NOTIFIER_DATABASE_CONNECTIONS },
    log,
  );
  resources.defer('database', () => closePostgresPool(database));
  const redis = openRedis({ url: config.REDIS_URL, name: 'notifier', mode: 'offline-queue' }, log);
  resources.defer('Redis', () => redis.disconnect());
  const reconnects = new Activity();
  redis.on('ready', reconnects.note);
  reportProcess(redis, 'notifier', { config, log, resources });
  const reader = openRedis({ url: config.REDIS_URL, name: 'notifier alerts', mode: 'offline-queue' }, log);
  resources.defer('Redis of alerts', () => reader.disconnect());
  const listener = new DatabaseChangeListener({ url: config.REDIS_URL, name: 'notifier changes' }, log);
  resources.defer('database changes', () => listener[Symbol.dispose]());

  const stores = { database, keyRing };
  const preloader = new Preloader(publicUrl, log);
  const allowedAddresses = new AllowedAddresses(readSupervisor(), config.TELLTALE_NOTIFIER_ALLOWED_NETWORKS.length > 0);
  const shared = {
    log,
    store: new NotifierStore(redis, randomUUID()),
    directory: new RoutingDirectory(
      redis,
      keyRing,
      log,
      (channels) => preloader.loadForChannels(channels),
      allowedAddresses,
    ),
    registry: new NotifierRegistryCache(redis, log, (rules) => preloader.loadForRules(rules)),
  };
  const sender = createChannelSenders({
    config,
    resources,
    publicUrl,
    allowedAddresses,
    topicLedger: createTopicLedger(redis),
    alertAllowance: createAlertAllowance(redis, shared.registry),
    limitCall: createCallLimiter(redis),
    tallies: new TallyWriter(redis),
    // Best effort: if PostgreSQL is down, the next send detects the expired subscription again.
    onPushTargetGone: (id) =>
      void database.query('DELETE FROM push_subscriptions WHERE id = $1', [id]).catch(() => undefined),
  });
  const maps = createAlertMapCache({ ...shared, config, resources });
  // Preloading blocks the event loop, so it should happen before this process takes a job or a lease.
  await awaitWithTimeout(
    stretchable(FIRST_READ_TIMEOUT_MS),
    Promise.allSettled([shared.directory.refresh(), shared.registry.refresh()]),
  );
  const healthRedis = openRedis({ url: config.REDIS_URL, name: 'notifier proofs', mode: 'fail-fast' }, log);
  resources.defer('Redis of proofs', () => healthRedis.disconnect());
  const asked = new Activity();
  const asking = { sender, questions: new Questions(healthRedis, keyRing), readerOf: openReplyReaders(sender.poster) };
  const excursions = new ExcursionLookup(database);
  const runner = new SendJobRunner({
    ...shared,
    sender: withReplyButtons({ ...asking, onAsked: asked.note }),
    keyRing,
    publicUrl,
    maps,
    excursions,
    sendOutboxMessage: (id, attempt) =>
      sendOutboxMessage(
        { stores, publicUrl, installation: shared.registry.settings, attempt, writeTestEarthquake },
        id,
      ),
  });
  const previews = answerPreviews({ ...shared, ...stores, redis, publicUrl, maps }, config.REDIS_URL);
  resources.defer('previews', () => previews[Symbol.dispose]());
  const queue = new SendQueue(
    { url: config.TELLTALE_JOBS_REDIS_URL ?? config.REDIS_URL, name: 'notifier jobs' },
    runner,
    log,
  );
  const activity = new Activity();
  const progress = new Activity();
  const outages = new OutageTracker({
    database,
    redis: healthRedis,
    settleMs: config.TELLTALE_NOTIFIER_OUTAGE_SETTLE_S * 1000,
    isCoordinator: (): boolean => coordinator.isCoordinating,
  });
  const coordinator = new Coordinator({
    ...shared,
    outages,
    activity,
    progress,
    database,
    redis,
    reader,
    metrics,
    defaultConcurrency: config.TELLTALE_NOTIFIER_JOBS,
    submit: queue.submit,
    sirens: sender.sirens,
    onNewTerm: () => {
      runner.reportAgain();
      asked.note();
    },
  });
  resources.defer('jobs', async () => {
    queue.pause();
    // Without a standby, keep coordinating to record the results of the last sends.
    if (coordinator.hasStandby) void coordinator.close();
    await awaitWithTimeout(STOP_TIMEOUT_MS, runner.drain());
    await awaitWithTimeout(
      STOP_TIMEOUT_MS,
      runner.abandon().then(async () => await Promise.all([coordinator.close(), queue.close()])),
    );
  });
  const probe = new HealthProbe({
    stores,
    redis: healthRedis,
    ingestUrl: config.TELLTALE_NOTIFIER_INGEST_URL,
    broadcasterUrl: config.TELLTALE_NOTIFIER_BROADCASTER_URL,
    trust: loadServiceCredentials({ config, log, resources }),
    pingQueue: async () => await queue.ping(),
    gracePeriodMs: PROBE_GRACE_PERIOD_MS,
    findOwnFault: () => (shared.directory.hasUnreadableChannel ? UNREADABLE_CHANNEL : undefined),
    isStreamOnly: config.TELLTALE_NOTIFIER_STREAM_ONLY,
  });
  const heartbeatUrl = config.TELLTALE_NOTIFIER_HEARTBEAT_URL;
  const heartbeat = heartbeatUrl === undefined ? undefined : new HeartbeatPinger(heartbeatUrl, config, log);
  resources.defer('heartbeat', () => heartbeat?.close());
  const isCoordinator = (): boolean => coordinator.isCoordinating;
  const noticeContext = { ...shared, sender, keyRing, publicUrl, outages, redis: healthRedis, isCoordinator };
  const notices = config.TELLTALE_NOTIFIER_HEALTH_NOTICES
    ? new AdminHealthNotifier({
        ...noticeContext,
        findRecoveredChannels: () => coordinator.findRecoveredChannels(sender),
      })
    : undefined;
  const deadManSwitch = new DeadManSwitch({
    ...noticeContext,
    pausesMs,
    getsDowntimeNotice: (key, afterMs) => notices?.reportsDowntimeTo(key, afterMs, outages.found ?? []) === true,
  });
  const replies = new ReplyWatch({ ...shared, ...asking, outages, stores: { ...stores, redis: healthRedis } });
  const installation = new InstallationProbe({
    database,
    log,
    redis: healthRedis,
    databaseUrl: config.DATABASE_URL,
    diskDir: config.TELLTALE_NOTIFIER_DISK_DIR,
    haveNoticesRecipient: () => notices?.hasRecipient,
    describeHeartbeat: () => deadManSwitch.statuses && { hasUrl: !!heartbeat, switches: deadManSwitch.statuses },
    describeReplies: () => (isCoordinator() ? { failures: replies.listFailures() } : undefined),
    findLowNtfyHosts: () => sender.ntfyQuota.findLow(shared.directory.channels.values()),
  });
  const health = new HealthReporter(new HealthMonitor({ database, redis: healthRedis }), notices, heartbeat, outages);
  const recordDetection = createDetectionRecorder(healthRedis);
  const backlog = new BacklogMetrics(stores, redis);
  const residents = new ResidentPush({ stores: { ...stores, redis }, config, attempts: metrics.residentPushes, fail });
  resources.defer('pushes to residents', () => residents.close());
  const reports = new ReportMailer(stores, sender.reportSender, publicUrl);
  const withoutResidents = (pauseMs: number) => ({ pauseMs, until: residents.activity, doze: UNTIL_COMMIT });
  const idle = { pauseMs: IDLE_INTERVAL_MS, until: activity, lingerMs: 2000 };
  const loops = (
    [
      {
        name: 'plan deliveries',
        pauseMs: HEARTBEAT_INTERVAL_MS,
        idle: { ...idle, doze: UNTIL_COMMIT },
        pass: async () => {
          await coordinator.heartbeat();
          // A dozing notifier lets its leases lapse, and would be late for the first resident who subscribes.
          if (coordinator.hasStandby || shared.registry.settings.mode !== 'off') stayAwake();
        },
      },
      {
        name: 'queue deliveries',
        pauseMs: SYNC_INTERVAL_MS,
        idle: { ...idle, doze: { pauseMs: 10_000, until: progress } },
        pass: () => coordinator.syncDatabase(),
      },
      {
        name: 'project directory',
        pauseMs: PROJECTION_INTERVAL_MS,
        idle: {
          ...idle,
          doze: { pauseMs: isSolo() ? SOLO_PROJECTION_DOZE_MS : PROJECTION_DOZE_MS, until: listener.changes },
        },
        pass: async () => {
          await coordinator.project();
          if (!coordinator.isProjected) listener.repeatChange();
        },
      },
      {
        name: 'check channels',
        pauseMs: CHANNEL_CHECK_INTERVAL_MS,
        pass: async (signal) => {
          while (!(await coordinator.checkChannels(sender))) await delay(HEARTBEAT_INTERVAL_MS, undefined, { signal });
        },
      },
      {
        name: 'look up channels',
        pauseMs: PROBE_INTERVAL_MS,
        pass: () => sender.lookUp(shared.directory.channels.values()),
      },
      {
        name: 'read ntfy quotas',
        pauseMs: PROBE_INTERVAL_MS,
        pass: () => sender.ntfyQuota.refresh(shared.directory.channels.values()),
      },
      { name: 'prove links', pauseMs: PROBE_INTERVAL_MS, pass: (signal) => probe.pass(signal) },
      {
        name: 'check health',
        pauseMs: HEALTH_CHECK_INTERVAL_MS,
        pass: async () => {
          // The health check reports a failing Redis, so it must run even then.
          await awaitWithTimeout(
            INSTALLATION_PROBE_TIMEOUT_MS,
            installation.pass().catch(() => undefined),
          );
          await recordDetection(await health.pass());
        },
      },
      {
        name: 'sync outages',
        pauseMs: OUTAGE_SYNC_INTERVAL_MS,
        idle: { pauseMs: 60_000, until: outages.activity },
        pass: () => outages.sync(),
      },
      {
        name: 'report downtime',
        pauseMs: HEALTH_CHECK_INTERVAL_MS,
        pass: async () => await notices?.reportDowntime(outages.found ?? []),
      },
      { name: 'check switches', pauseMs: HEALTH_CHECK_INTERVAL_MS, pass: () => deadManSwitch.pass(health.report) },
      {
        name: 'watch replies',
        pauseMs: REPLY_WATCH_INTERVAL_MS,
        idle: { pauseMs: PROBE_INTERVAL_MS, until: asked, lingerMs: PROBE_INTERVAL_MS },
        pass: () => replies.pass(),
      },
      {
        name: 'keep the track record',
        pauseMs: TRACK_RECORD_INTERVAL_MS,
        pass: async () => {
          await storeCounts({ database, redis });
          await notices?.tellOfFailures(database);
        },
      },
      {
        name: 'lead pushes',
        pauseMs: PUSH_LEASE_RENEWAL_MS,
        idle: withoutResidents(IDLE_INTERVAL_MS),
        pass: () => residents.renewLease(),
      },
      {
        name: 'save push subscribers',
        pauseMs: PUSH_SYNC_INTERVAL_MS,
        idle: withoutResidents(10_000),
        pass: () => residents.syncDatabase(),
      },
      {
        name: 'send reports',
        pauseMs: IDLE_INTERVAL_MS,
        idle: { ...idle, pauseMs: 60_000 },
        pass: (signal) => reports.pass(signal),
      },
      {
        name: 'measure deliveries',
        pauseMs: BACKLOG_INTERVAL_MS,
        idle: { ...idle, pauseMs: 10_000, doze: UNTIL_COMMIT },
        pass: () => backlog.refresh(),
      },
    ] satisfies Pick<LoopOptions, 'name' | 'pass' | 'pauseMs' | 'idle'>[]
  ).map(
    (options: Pick<LoopOptions, 'name' | 'pass' | 'pauseMs'>) =>
      new RunLoop({
        ...options,
        pauseMs: pausesMs?.[options.name] ?? options.pauseMs,
        log,
        retryOn: reconnects,
        metrics: loopMetrics,
      }),
  );
  registerNotifierGauges(registry, backlog);
  registerResidentGauges(registry, { subscribers: () => residents.subscribers });
  registerHealthGauges(registry, health);
  resources.defer('loops', async () => {
    await awaitWithTimeout(STOP_TIMEOUT_MS, Promise.all(loops.map((loop) => loop.close())));
  });
  const admin = new AdminServer({
    host: config.TELLTALE_NOTIFIER_HOST,
    port: config.TELLTALE_NOTIFIER_ADMIN_PORT,
    setting: 'TELLTALE_NOTIFIER_ADMIN_PORT',
    registry,
    unready: () => (shared.directory.revision === undefined ? ['no routes and channels have been loaded yet'] : []),
  });
  resources.defer('admin server', () => admin.close());
  await admin.listen();
  for (const loop of loops) loop.start();
}
