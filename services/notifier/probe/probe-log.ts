import { DatabaseError, type Pool } from 'pg';
import type { PipelineStage } from '../../../contracts/api/probe.ts';
import { parseProbeRecord, type ProbeRecord } from '../../../contracts/redis/probe-record.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { IS_CHANNEL_FAILING } from '../../../control/notifications/channels/channel-scope.ts';
import { readRedisClockMs } from '../../../control/system/health/read-pipeline.ts';
import { waitAtMost } from '../../../platform/lifecycle/wait-at-most.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

const DATABASE_TIMEOUT_MS = 3000;
/** SQLSTATE: disk full, read-only transaction, I/O error. */
const UNWRITABLE = new Set(['53100', '25006', '58030']);

/** Each probed link, with its failure or null. */
export type LinkResults = readonly (readonly [PipelineStage, string | null])[];

/** Publishes probe results to Redis for the health model, and to PostgreSQL for release 38b2dba and as a write test. */
export class ProbeLog {
  readonly #database: Pool;
  readonly #redis: Redis;
  readonly #isStreamOnly: boolean;
  /** The write in progress. At most one, so that writes do not pile up while the database hangs. */
  #storing: Promise<string | null> | undefined;

  constructor(database: Pool, redis: Redis, isStreamOnly: boolean) {
    this.#database = database;
    this.#redis = redis;
    this.#isStreamOnly = isStreamOnly;
  }

  async write(results: LinkResults): Promise<void> {
    this.#storing ??= this.#store(results).finally(() => (this.#storing = undefined));
    const writeFailure = await waitAtMost(DATABASE_TIMEOUT_MS, this.#storing);
    const [nowMs, json] = await Promise.all([readRedisClockMs(this.#redis), this.#redis.get(redisKeys.probe)]);
    const before = parseProbeRecord(json)?.links ?? [];
    const record: ProbeRecord = {
      checked_ms: nowMs,
      links: results.map(([link, failure]) => ({
        ...{ link, failure },
        passed_ms: failure === null ? nowMs : (before.find((each) => each.link === link)?.passed_ms ?? null),
      })),
      write_failure: writeFailure ?? null,
      stream_only: this.#isStreamOnly,
    };
    await this.#redis.set(redisKeys.probe, JSON.stringify(record));
  }

  /** Returns the error if the database rejects writes. Connection failures are left to the health monitor. */
  async #store(results: LinkResults): Promise<string | null> {
    try {
      await this.#database.query(
        `INSERT INTO proofs (link, proved_at, failure, looked_at)
         SELECT link, CASE WHEN failure IS NULL THEN now() END, failure, now() FROM (
           SELECT * FROM json_to_recordset($1) AS given (link text, failure text)
           UNION ALL SELECT 'channels', (
             SELECT concat(name, ': ', failure) FROM channels c WHERE ${IS_CHANNEL_FAILING} ORDER BY failing_since LIMIT 1)) f
         ON CONFLICT (link) DO UPDATE SET proved_at = coalesce(excluded.proved_at, proofs.proved_at), failure = excluded.failure,
           looked_at = excluded.looked_at`,
        [JSON.stringify(results.map(([link, failure]) => ({ link, failure })))],
      );
      return null;
    } catch (error) {
      return error instanceof DatabaseError && UNWRITABLE.has(error.code ?? '') ? error.message : null;
    }
  }
}
