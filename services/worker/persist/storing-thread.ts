import { parentPort } from 'node:worker_threads';
import { createLogger } from '../../../platform/log/logger.ts';
import { endPostgres, openPostgres } from '../../../platform/postgres/open-postgres.ts';
import { openRedis, type Redis } from '../../../platform/redis/open-redis.ts';
import { DeviceClocks } from '../clocks/device-clocks.ts';
import { loadWorkerConfig } from '../config.ts';
import { createLane } from './create-lane.ts';
import type { PersistMetrics } from './persist-metrics.ts';
import { standBack } from './stand-back.ts';
import type { StoringNews, StoringReply, StoringRequest } from './thread-messages.ts';

/** Stores readings. What it takes a processor for keeps no rule waiting here. */
const port = parentPort;
if (port === null) throw new Error('this runs as a thread of a worker');
standBack();
const config = loadWorkerConfig(process.env);
const log = createLogger('worker', config.TELLTALE_LOG_LEVEL);
const tell = (message: StoringNews | StoringReply): void => port.postMessage(message);

const connections: Redis[] = [];
function open(name: string): Redis {
  const redis = openRedis({ url: config.REDIS_URL, name, mode: 'offline-queue' }, log);
  const report = (event?: 'close' | 'end') => () =>
    tell({ kind: 'connection', name, status: redis.status, ...(event !== undefined && { event }) });
  redis.on('ready', report()).on('close', report('close')).on('end', report('end'));
  connections.push(redis);
  report()();
  return redis;
}

const metrics: PersistMetrics = {
  readingsStored: { inc: (value) => tell({ kind: 'stored', value }) },
  readingsKnown: { inc: (value) => tell({ kind: 'known', value }) },
  persistRows: { observe: (value) => tell({ kind: 'rows', value }) },
  persistSeconds: { observe: (value) => tell({ kind: 'seconds', value }) },
  deadLetters: { inc: ({ reason }, value) => tell({ kind: 'dead-letters', reason, value }) },
};
const lanes = config.TELLTALE_WORKER_PERSIST_LANES;
// One more for the clocks, so that no lane waits for them.
const pool = openPostgres({ url: config.DATABASE_URL, name: 'telltale-worker-store', maxConnections: lanes + 1 }, log);
const clocks = new DeviceClocks(pool);
const loops = Array.from({ length: lanes }, (_, lane) =>
  createLane({ config, log, metrics, redis: open(`worker-persist-${lane}`), store: pool, clocks }),
);

const passes = new Map<number, AbortController>();

async function run(request: Extract<StoringRequest, { readonly id: number }>): Promise<void> {
  if (request.kind === 'flush-clocks') return clocks.flush();
  if (request.kind === 'stop') return;
  const stop = new AbortController();
  passes.set(request.id, stop);
  try {
    await loops[request.lane]?.pass(request.shards, stop.signal);
  } finally {
    passes.delete(request.id);
  }
}

async function answer(request: Extract<StoringRequest, { readonly id: number }>): Promise<void> {
  const { id } = request;
  const error: unknown = await run(request).then(
    () => undefined,
    (reason: unknown) => reason,
  );
  const { idleCount, totalCount, waitingCount } = pool;
  tell({ kind: 'pool', idleCount, totalCount, waitingCount });
  tell({ kind: 'done', id, ...(error !== undefined && { error }) });
}

async function close(): Promise<void> {
  for (const connection of connections) connection.disconnect();
  await endPostgres(pool);
  // Of the thread alone.
  process.exit();
}

port.on('message', (request: StoringRequest) => {
  if (request.kind === 'close') void close();
  else if (request.kind === 'stop') passes.get(request.id)?.abort();
  else void answer(request);
});
