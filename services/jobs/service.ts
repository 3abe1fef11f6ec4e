import { EMBEDDED_DATABASE_BUDGET, POSTGRES_SERVER_BUDGET } from '../../control/alerting/backtest/database-budget.ts';
import { RolloutReconciler } from '../../control/fleet/rollouts/rollout-reconciler.ts';
import { queueDueReports } from '../../control/notifications/reports/change-schedules.ts';
import { DataCentreClients } from '../../control/seismic/data-centres/data-centre-clients.ts';
import { defaultCacheFolder } from '../../control/seismic/past-earthquakes/download-cache.ts';
import { jobDataSchema, type JobData, JobPayloadStore } from '../../control/system/jobs/job-payloads.ts';
import { JOB_OPTIONS } from '../../control/system/jobs/job-service.ts';
import { setArchiveUrl } from '../../platform/archive/read-block.ts';
import { parseKeyRingSetting } from '../../platform/crypto/parse-key-ring-setting.ts';
import { AdminServer } from '../../platform/http/admin-server.ts';
import { openJobQueue, openJobWorker } from '../../platform/jobs/job-queues.ts';
import { RunLoop } from '../../platform/lifecycle/run-loop.ts';
import { UNTIL_COMMIT } from '../../platform/lifecycle/solo.ts';
import type { ServiceContext } from '../../platform/lifecycle/run-service.ts';
import { Activity } from '../../platform/lifecycle/ticks.ts';
import { createMetricsRegistry } from '../../platform/metrics/registry.ts';
import { closePostgresPool, openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import { openRedis, waitForRedis } from '../../platform/redis/open-redis.ts';
import { reportProcess } from '../../platform/redis/process-report.ts';
import { startArchiving } from './archive-loop.ts';
import type { JobsConfig } from './config.ts';
import { createJobsMetrics, registerJobsGauges } from './metrics.ts';
import { JobWorker } from './job-worker.ts';
import { createRouteAccountsLoop } from './route-accounts-loop.ts';
import { createTrackRecordLoop } from './track-record-loop.ts';

const REDIS_START_TIMEOUT_MS = 20_000;
const METRICS_INTERVAL_MS = 2000;
const ROLLOUT_INTERVAL_MS = 1000;
const REPORT_INTERVAL_MS = 60_000;
/** A job that has crashed its worker this many times is not retried. */
const MAX_STALLED_COUNT = 2;

export async function startJobs(context: ServiceContext<JobsConfig>): Promise<void> {
  const { config, log, resources } = context;
  const registry = createMetricsRegistry('jobs');
  const keyRing = parseKeyRingSetting(config.TELLTALE_API_KEY_RING);
  setArchiveUrl(config.TELLTALE_ARCHIVE_URL);
  const database = openPostgresPool(
    { url: config.DATABASE_URL, name: 'jobs', maxConnections: config.TELLTALE_JOBS_DATABASE_CONNECTIONS },
    log,
  );
  resources.defer('database', () => closePostgresPool(database));
  const redis = openRedis({ url: config.REDIS_URL, name: 'jobs', mode: 'offline-queue' }, log);
  resources.defer('Redis', () => redis.disconnect());
  await waitForRedis(redis, REDIS_START_TIMEOUT_MS);
  reportProcess(redis, 'jobs', { config, log, resources });

  const server = { url: config.TELLTALE_JOBS_REDIS_URL ?? config.REDIS_URL, name: 'jobs-queue' };
  const jobQueue = openJobQueue<JobData>('people', server, JOB_OPTIONS, log);
  resources.deferBestEffort('queue', async () => await jobQueue[Symbol.asyncDispose]());
  await waitForRedis(jobQueue.redis, REDIS_START_TIMEOUT_MS);
  const clients = new DataCentreClients(config);
  resources.deferBestEffort('data centres', () => clients[Symbol.asyncDispose]());
  const jobs = new JobWorker({
    clients,
    cache: defaultCacheFolder(config.XDG_CACHE_HOME),
    stores: { database, redis },
    payloads: new JobPayloadStore(jobQueue.redis, keyRing),
    pace: config.TELLTALE_JOBS_DATABASE_CONNECTIONS === 1 ? EMBEDDED_DATABASE_BUDGET : POSTGRES_SERVER_BUDGET,
    timeLimitS: config.TELLTALE_JOBS_TIME_LIMIT_S,
    isStopped: async (id) => jobDataSchema.safeParse((await jobQueue.queue.getJob(id))?.data).data?.stopped ?? false,
    metrics: createJobsMetrics(registry),
    log,
  });

  const sizes = { waiting: 0 };
  const measuring = new RunLoop({
    name: 'measure jobs',
    log,
    pauseMs: METRICS_INTERVAL_MS,
    idle: UNTIL_COMMIT,
    pass: async () => {
      sizes.waiting = await jobQueue.queue.getWaitingCount();
    },
  });
  resources.deferBestEffort('measuring', () => measuring.close());
  const isArchiveFailing = startArchiving(context, redis);
  registerJobsGauges(registry, { running: () => jobs.running, waiting: () => sizes.waiting, isArchiveFailing });

  const rollouts = new RolloutReconciler({ database, redis }, keyRing);
  const reconciling = new RunLoop({
    name: 'reconcile rollouts',
    log,
    pauseMs: ROLLOUT_INTERVAL_MS,
    idle: { pauseMs: METRICS_INTERVAL_MS, until: new Activity(), doze: UNTIL_COMMIT },
    pass: () => rollouts.pass(),
  });
  resources.deferBestEffort('rollouts', () => reconciling.close());

  const reporting = new RunLoop({
    name: 'build scheduled reports',
    log,
    pauseMs: REPORT_INTERVAL_MS,
    pass: (signal) => queueDueReports({ database, redis, keyRing }, signal),
  });
  resources.deferBestEffort('reports', () => reporting.close());

  const following = createRouteAccountsLoop({ database, redis }, log);
  resources.deferBestEffort('route accounts', () => following.close());

  const grading = createTrackRecordLoop({ database, redis }, clients, registry, log);
  resources.deferBestEffort('track record', () => grading.close());

  const admin = new AdminServer({
    host: config.TELLTALE_JOBS_HOST,
    port: config.TELLTALE_JOBS_ADMIN_PORT,
    setting: 'TELLTALE_JOBS_ADMIN_PORT',
    registry,
    unready: () => (measuring.healthy ? [] : ['cannot read the job queue from Redis']),
  });
  resources.defer('admin server', () => admin.close());
  await admin.listen();
  measuring.start();
  reconciling.start();
  reporting.start();
  following.start();
  grading.start();
  // Start the worker last, so that a process that fails to start takes no jobs.
  const worker = openJobWorker<JobData>(
    'people',
    async (job, token) => await jobs.work(job, token),
    server,
    { concurrency: config.TELLTALE_JOBS_AT_ONCE, maxStalledCount: MAX_STALLED_COUNT },
    log,
  );
  // A job that cannot be handed back stalls, and the next worker takes it over.
  resources.deferBestEffort('jobs', async () => {
    jobs.end();
    await worker[Symbol.asyncDispose]();
  });
}
