import { randomUUID } from 'node:crypto';
import { setFlagsFromString } from 'node:v8';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { archiveClosedDays, deleteUnusedObjects } from '../../control/system/archive/archive-closed-days.ts';
import { DAY_MS } from '../../core/time/units.ts';
import { ObjectStore } from '../../platform/archive/object-store.ts';
import { RunLoop } from '../../platform/lifecycle/run-loop.ts';
import type { ServiceContext } from '../../platform/lifecycle/run-service.ts';
import { closePostgresPool, openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import type { Redis } from '../../platform/redis/open-redis.ts';
import type { JobsConfig } from './config.ts';

const INTERVAL_MS = 120_000;
/** Archiving takes at most half of the time of one connection and one core. */
const PAUSE_RATIO = 1;
/** Comparing a large day with the catalogue takes longer than the other pool allows. */
const STATEMENT_TIMEOUT_MS = 1_800_000;
const TURN_S = 300;

/** Starts to archive closed days, if an archive is configured. Returns a test of whether the last attempt failed. */
export function startArchiving({ config, log, resources }: ServiceContext<JobsConfig>, redis: Redis): () => boolean {
  const { TELLTALE_ARCHIVE_URL: url, TELLTALE_JOBS_ARCHIVE_AFTER_DAYS: afterDays } = config;
  if (url === undefined) return () => false;
  // Archiving produces garbage for hours. By default, V8 would respond with a much larger heap.
  setFlagsFromString('--semi-space-growth-factor=1');
  setFlagsFromString('--heap-growing-percent=30');
  const pool = { url: config.DATABASE_URL, name: 'telltale-jobs-archive', maxConnections: 1 };
  const database = openPostgresPool({ ...pool, statementTimeoutMs: STATEMENT_TIMEOUT_MS }, log);
  const stores = { database, objects: new ObjectStore(url) };
  const id = randomUUID();
  let isFailing = false;
  const pass = async (signal: AbortSignal): Promise<void> => {
    const mayContinue = async (): Promise<boolean> => {
      if (signal.aborted) return false;
      // Saves replicas from doing the same work. Archiving is correct without it.
      await redis.set(redisKeys.archiveTurn, id, 'EX', TURN_S, 'NX');
      if ((await redis.get(redisKeys.archiveTurn)) !== id) return false;
      await redis.expire(redisKeys.archiveTurn, TURN_S);
      return true;
    };
    try {
      if (afterDays !== undefined) {
        const options = { endedByMs: Date.now() - afterDays * DAY_MS, pauseRatio: PAUSE_RATIO, mayContinue };
        for (const partition of await archiveClosedDays(stores, options)) log.info({ partition }, 'archived a day');
      }
      await deleteUnusedObjects(stores, config.TELLTALE_JOBS_ARCHIVE_KEEP_UNUSED_DAYS, mayContinue);
      isFailing = false;
    } catch (error) {
      // The chunks stay in the database, so a failure neither makes the service unhealthy nor is retried at once.
      isFailing = true;
      if (!signal.aborted) log.warn({ err: error }, 'could not archive closed days');
    }
  };
  const loop = new RunLoop({ name: 'archive closed days', log, pauseMs: INTERVAL_MS, pass });
  resources.deferBestEffort('archiving', async () => {
    const closed = loop.close();
    stores.objects.close();
    if ((await redis.get(redisKeys.archiveTurn)) === id) await redis.del(redisKeys.archiveTurn);
    await Promise.all([closed, closePostgresPool(database)]);
  });
  loop.start();
  return () => isFailing;
}
