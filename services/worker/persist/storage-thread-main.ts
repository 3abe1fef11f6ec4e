import { parentPort } from 'node:worker_threads';
import '../../../platform/lifecycle/allow-slow-handshakes.ts';
import { setArchiveUrl } from '../../../platform/archive/read-block.ts';
import { lowerThreadPriority } from '../../../platform/lifecycle/thread-priority.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { closePostgresPool, openPostgresPool } from '../../../platform/postgres/open-postgres.ts';
import { openRedis, type Redis } from '../../../platform/redis/open-redis.ts';
import { ClockOffsetTracker } from '../clocks/clock-offset-tracker.ts';
import { loadWorkerConfig } from '../config.ts';
import { createPersistLoop } from './create-persist-loop.ts';
import type { PersistMetrics } from './persist-metrics.ts';
import type { StorageMetricsUpdate, StorageThreadReply, StorageThreadRequest } from './thread-messages.ts';

/** Entry point of the thread that stores readings, off the event loop that evaluates rules. */
const port = parentPort;
if (port === null) throw new Error('this module must run in a worker thread');
lowerThreadPriority();
const config = loadWorkerConfig(process.env);
const log = createLogger('worker', config.TELLTALE_LOG_LEVEL);
setArchiveUrl(config.TELLTALE_ARCHIVE_URL);
const post = (message: StorageMetricsUpdate | StorageThreadReply): void => port.postMessage(message);

const connections: Redis[] = [];
function open(name: string): Redis {
  const redis = openRedis({ url: config.REDIS_URL, name, mode: 'offline-queue' }, log);
  const report = (event?: 'close' | 'end') => () =>
    post({ kind: 'connection', name, status: redis.status, ...(event !== undefined && { event }) });
  redis.on('ready', report()).on('close', report('close')).on('end', report('end'));
  connections.push(redis);
  report()();
  return redis;
}

const metrics: PersistMetrics = {
  readingsStored: { inc: (value) => post({ kind: 'stored', value }) },
  readingsKnown: { inc: (value) => post({ kind: 'known', value }) },
  persistRows: { observe: (value) => post({ kind: 'rows', value }) },
  persistSeconds: { observe: (value) => post({ kind: 'seconds', value }) },
  deadLetters: { inc: ({ reason }, value) => post({ kind: 'dead-letters', reason, value }) },
};
const lanes = config.TELLTALE_WORKER_PERSIST_LANES;
// One connection per lane, plus one for flushing device clocks.
const pool = openPostgresPool(
  { url: config.DATABASE_URL, name: 'telltale-worker-store', maxConnections: lanes + 1 },
  log,
);
const clocks = new ClockOffsetTracker(pool);
const loops = Array.from({ length: lanes }, (_, lane) =>
  createPersistLoop({ config, log, metrics, redis: open(`worker-persist-${lane}`), store: pool, clocks }),
);

const passes = new Map<number, AbortController>();

/** Returns whether a pass found a backlog. */
async function run(request: Extract<StorageThreadRequest, { readonly id: number }>): Promise<boolean> {
  if (request.kind === 'flush-clocks') await clocks.flush();
  if (request.kind !== 'pass') return false;
  const stop = new AbortController();
  passes.set(request.id, stop);
  try {
    return (await loops[request.lane]?.pass(request.shards, stop.signal)) ?? false;
  } finally {
    passes.delete(request.id);
  }
}

async function handle(request: Extract<StorageThreadRequest, { readonly id: number }>): Promise<void> {
  const outcome = await run(request).then(
    (isBacklog) => ({ isBacklog }),
    (error: unknown) => ({ error }),
  );
  const { idleCount, totalCount, waitingCount } = pool;
  post({ kind: 'pool', idleCount, totalCount, waitingCount });
  post({ kind: 'done', id: request.id, ...outcome });
}

async function close(): Promise<void> {
  for (const connection of connections) connection.disconnect();
  await closePostgresPool(pool);
  // In a worker thread, this ends only the thread.
  process.exit();
}

port.on('message', (request: StorageThreadRequest) => {
  if (request.kind === 'close') void close();
  else if (request.kind === 'stop') passes.get(request.id)?.abort();
  else void handle(request);
});
