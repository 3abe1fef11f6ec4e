import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { packClosedDays } from '../../../control/system/chunks/pack-closed-days.ts';
import { retentionDaysOf } from '../../../control/system/retention/policies.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { toLoggableError } from '../../../platform/log/loggable-error.ts';
import { closePostgresPool, openPostgresPool } from '../../../platform/postgres/open-postgres.ts';
import type { WorkerContext, WorkerLoop } from '../worker-context.ts';

const INTERVAL_MS = 120_000;
/** Packing takes at most a quarter of the time of one connection, which is all that the embedded database has. */
const PAUSE_RATIO = 3;
/** Vacuuming a large day takes longer than the other pools allow. */
const STATEMENT_TIMEOUT_MS = 1_800_000;

type PackingContext = Pick<WorkerContext, 'config' | 'redis' | 'log'> & {
  readonly leases: Pick<WorkerContext['leases'], 'tokenOf'>;
};

/** Packs closed days, in the worker that holds the registry's lease. */
export function createPackingLoop({ config, redis, leases, log }: PackingContext): WorkerLoop {
  const { readings: readingsDays = Infinity, readings_minute: minutesDays = Infinity } = retentionDaysOf(config);
  const mayDropMinutes = (endMs: number): boolean =>
    minutesDays <= readingsDays && endMs > Date.now() - (minutesDays - 1) * DAY_MS;
  const report = async (failure?: string): Promise<void> => {
    const [key, field] = [redisKeys.installation, 'packingFailure'];
    await (failure === undefined ? redis.hdel(key, field) : redis.hset(key, field, failure)).catch(() => undefined);
  };
  let passes = 0;
  const pass = async (signal: AbortSignal): Promise<void> => {
    const shouldStop = (): boolean => signal.aborted || leases.tokenOf('registry') === undefined;
    // Not at the start, when the log has a backlog.
    if (passes++ === 0 || shouldStop()) return;
    const pool = { url: config.DATABASE_URL, name: 'telltale-worker-pack', maxConnections: 1 };
    const database = openPostgresPool({ ...pool, statementTimeoutMs: STATEMENT_TIMEOUT_MS }, log);
    let closed: Promise<void> | undefined;
    const close = (): void => void (closed ??= closePostgresPool(database));
    signal.addEventListener('abort', close);
    try {
      const endedByMs = Date.now() - config.TELLTALE_WORKER_PACK_AFTER_DAYS * DAY_MS;
      // Dropping a partition that is being vacuumed would make storing wait.
      const expiringByMs = Date.now() - (readingsDays - 1) * DAY_MS;
      const options = { shardCount: config.TELLTALE_SHARDS, pauseRatio: PAUSE_RATIO, shouldStop };
      const readings = await packClosedDays({ database }, { endedByMs, expiringByMs, mayDropMinutes, ...options });
      if (readings > 0) log.info({ readings }, 'packed closed days');
      if (!shouldStop()) await report();
    } catch (error) {
      if (signal.aborted) return;
      // Nothing depends on packing, so a failure neither makes the worker unready nor is retried at once.
      log.warn({ err: error }, 'could not pack closed days');
      // An outage of the database has its own finding.
      if (await database.query('SELECT').catch(() => false)) await report(toLoggableError(error).message);
    } finally {
      signal.removeEventListener('abort', close);
      close();
      await closed;
    }
  };
  return { name: 'pack closed days', pauseMs: INTERVAL_MS, pass };
}
