import { setTimeout as delay } from 'node:timers/promises';
import { DatabaseError, type Pool } from 'pg';
import type { PipelineStage } from '../../../contracts/api/probe.ts';
import { probeStatusPath } from '../../../contracts/redis/probe-device.ts';
import { parseProbeRecord, type ProbeRecord } from '../../../contracts/redis/probe-record.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { AccountStores } from '../../../control/identity/accounts/stored-account.ts';
import { openProbeIdentity, type ProbeCredentials } from '../../../control/system/health/probe-identity.ts';
import { readRedisClockMs } from '../../../control/system/health/read-pipeline-state.ts';
import { fetchServiceStatus } from '../../../platform/http/request-service.ts';
import { SERVICE_SIGNATURE_HEADER, signServiceRequest } from '../../../platform/http/service-signature.ts';
import type { ServiceCredentials } from '../../../platform/lifecycle/service-credentials.ts';
import { isDozing } from '../../../platform/lifecycle/solo.ts';
import { awaitWithTimeout } from '../../../platform/lifecycle/await-with-timeout.ts';
import { stretchable } from '../../../platform/lifecycle/deadlines.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { writeTransient } from '../../../platform/redis/script.ts';
import { ClockWatch } from './clock-watch.ts';
import { sendProbeReading } from './send-probe.ts';

const DATABASE_TIMEOUT_MS = 3000;
const DOZING_STORE_MS = 300_000;
/** SQLSTATE: disk full, read-only transaction, I/O error. */
const UNWRITABLE = new Set(['53100', '25006', '58030']);

/** Each probed link, with its failure or null. */
type LinkResults = readonly (readonly [PipelineStage, string | null])[];

/** Publishes probe results to Redis for the health model, and to PostgreSQL as a write test and a fallback. */
class ProbeLog {
  readonly #database: Pool;
  readonly #redis: Redis;
  readonly #isStreamOnly: boolean;
  /** The write in progress. At most one, so that writes do not pile up while the database hangs. */
  #storing: Promise<string | null> | undefined;
  #stored: { readonly json: string; readonly atMs: number } | undefined;

  constructor(database: Pool, redis: Redis, isStreamOnly: boolean) {
    this.#database = database;
    this.#redis = redis;
    this.#isStreamOnly = isStreamOnly;
  }

  async write(results: LinkResults): Promise<void> {
    this.#storing ??= this.#storeIfDue(results).finally(() => (this.#storing = undefined));
    const writeFailure = await awaitWithTimeout(stretchable(DATABASE_TIMEOUT_MS), this.#storing);
    const [nowMs, json] = await Promise.all([readRedisClockMs(this.#redis), this.#redis.get(redisKeys.probe)]);
    const before = parseProbeRecord(json)?.links ?? [];
    const record: ProbeRecord = {
      checked_ms: nowMs,
      links: results.map(([link, failure]) => ({
        link,
        failure,
        passed_ms: failure === null ? nowMs : (before.find((each) => each.link === link)?.passed_ms ?? null),
      })),
      write_failure: writeFailure ?? null,
      stream_only: this.#isStreamOnly,
    };
    await writeTransient(this.#redis, 'set', redisKeys.probe, JSON.stringify(record));
  }

  /** A commit ends the doze of every process, so an unchanged result is stored rarely then. */
  async #storeIfDue(results: LinkResults): Promise<string | null> {
    const json = JSON.stringify(results);
    if (isDozing() && json === this.#stored?.json && performance.now() - this.#stored.atMs < DOZING_STORE_MS)
      return null;
    const failure = await this.#store(results);
    this.#stored = failure === null ? { json, atMs: performance.now() } : undefined;
    return failure;
  }

  /** Returns the error if the database rejects writes. Connection failures are left to the health monitor. */
  async #store(results: LinkResults): Promise<string | null> {
    try {
      await this.#database.query(
        `INSERT INTO proofs (link, proved_at, failure, looked_at)
         SELECT link, CASE WHEN failure IS NULL THEN now() END, failure, now()
         FROM json_to_recordset($1) AS given (link text, failure text)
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

const REQUEST_TIMEOUT_MS = 5000;
/** Timeout for a worker to evaluate the probe reading. It normally takes under a second. */
const WORKER_TIMEOUT_MS = 8000;
const BROADCASTER_TIMEOUT_MS = 2000;
const POLL_INTERVAL_MS = 50;
const STARTUP_RETRY_MS = 2000;
const IDENTITY_TIMEOUT_MS = 2000;
const MAX_KEY_MISSES = 12;

export interface HealthProbeOptions {
  readonly stores: AccountStores;
  /** A connection without an offline queue, so that commands fail fast. */
  readonly redis: Redis;
  /** Where probe readings are sent. If undefined, the services are only checked individually. */
  readonly ingestUrl: string | undefined;
  readonly broadcasterUrl: string | undefined;
  readonly trust?: ServiceCredentials;
  /** Rejects if the job queue is unavailable. */
  readonly pingQueue: () => Promise<unknown>;
  /** Startup grace period, in which failures are retried rather than reported: services start at different speeds. */
  readonly gracePeriodMs: number;
  /** Returns a local fault that would keep this notifier from sending. */
  readonly findOwnFault?: () => string | undefined;
  readonly isStreamOnly?: boolean;
}

/**
 * End-to-end health probe: sends a signed test reading through ingest, worker and broadcaster, to detect a broken link
 * before an earthquake does.
 */
export class HealthProbe {
  readonly #options: HealthProbeOptions;
  #graceUntilMs: number;
  readonly #log: ProbeLog;
  readonly #clock: ClockWatch;
  /** The last identity loaded from PostgreSQL, cached so that probing continues during a database outage. */
  #identity: ProbeCredentials | undefined;
  /** Consecutive probes for which the probe's API key was missing from Redis. */
  #keyMisses = 0;
  /** The key is replaced after this many misses. The threshold doubles each time that does not help. */
  #renewAfter = MAX_KEY_MISSES;

  constructor(options: HealthProbeOptions) {
    this.#options = options;
    this.#log = new ProbeLog(options.stores.database, options.redis, options.isStreamOnly ?? false);
    this.#clock = new ClockWatch(options.redis);
    this.#graceUntilMs = performance.now() + options.gracePeriodMs;
  }

  async pass(signal: AbortSignal): Promise<void> {
    for (;;) {
      const findings = await this.#checkLinks();
      const isHealthy = findings.every(([, failure]) => failure === null);
      if (signal.aborted) return;
      // All services are up, so the grace period ends.
      if (isHealthy) this.#graceUntilMs = 0;
      if (isHealthy || performance.now() >= this.#graceUntilMs) return await this.#log.write(findings);
      await delay(STARTUP_RETRY_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  async #checkLinks(): Promise<LinkResults> {
    const { broadcasterUrl, ingestUrl } = this.#options;
    const [pipeline, notifier] = await Promise.all([
      (ingestUrl === undefined ? this.#checkServices() : this.#probeEndToEnd(ingestUrl)).catch((): LinkResults => [
        ['ingest', 'Redis is not responding'],
      ]),
      this.#options.pingQueue().then(
        () => null,
        () => 'the job queue is not responding',
      ),
    ]);
    const known = pipeline.filter(([link]) => link !== 'broadcaster' || broadcasterUrl !== undefined);
    return [...known, ['notifier', notifier ?? this.#options.findOwnFault?.() ?? null]];
  }

  async #probeEndToEnd(ingestUrl: string): Promise<LinkResults> {
    const { stores, redis, broadcasterUrl } = this.#options;
    // The projector copies only changed records, so a key that is missing from Redis has to be replaced.
    const isLost = this.#keyMisses >= this.#renewAfter;
    if (isLost) this.#renewAfter *= 2;
    if (this.#identity === undefined || this.#keyMisses > 0 || !isDozing()) {
      const opening = openProbeIdentity(stores, isLost).catch(() => undefined);
      this.#identity = (await awaitWithTimeout(IDENTITY_TIMEOUT_MS, opening)) ?? this.#identity;
    }
    if (this.#identity === undefined) return await this.#checkServices();
    const sent = await sendProbeReading({ identity: this.#identity, redis, ingestUrl });
    if ('isUnknown' in sent) this.#keyMisses += 1;
    else [this.#keyMisses, this.#renewAfter] = [0, MAX_KEY_MISSES];
    if ('failure' in sent) {
      const parts = await this.#checkServices();
      // Without a worker, ingest eventually applies backpressure. Attribute that to the worker.
      const isWorkerFault = sent.isRejected && parts.some(([link, failure]) => link === 'worker' && failure !== null);
      return [['ingest', isWorkerFault ? null : sent.failure], ...parts];
    }
    const wasEvaluated = await until(
      async () => (await redis.get(redisKeys.lastProbeNonce)) === sent.nonce,
      WORKER_TIMEOUT_MS,
    );
    if (!wasEvaluated) {
      const late = 'no worker evaluated the test reading in time';
      return [
        ['ingest', null],
        ['worker', (await this.#checkWorker()) ?? late],
        ['broadcaster', await this.#checkBroadcaster()],
      ];
    }
    const hasReachedBroadcaster = async (): Promise<boolean> =>
      broadcasterUrl === undefined ||
      (await this.#requestBroadcaster(new URL(probeStatusPath(sent.nonce), broadcasterUrl))) === 200;
    const wasBroadcast = await until(hasReachedBroadcaster, stretchable(BROADCASTER_TIMEOUT_MS));
    return [
      ['ingest', await this.#clock.check()],
      ['worker', null],
      ['broadcaster', wasBroadcast ? null : ((await this.#checkBroadcaster()) ?? 'it does not receive alerts')],
    ];
  }

  /** Checks the worker and the broadcaster individually, for when no probe reading can be sent. */
  async #checkServices(): Promise<LinkResults> {
    return [
      ['worker', await this.#checkWorker()],
      ['broadcaster', await this.#checkBroadcaster()],
    ];
  }

  async #checkBroadcaster(): Promise<string | null> {
    const { broadcasterUrl } = this.#options;
    if (broadcasterUrl === undefined) return null;
    // Without the filter, health would report this request as a program that lacks a token.
    const url = new URL('/v1/alerts/active?kinds=quorum', broadcasterUrl);
    const status = await this.#requestBroadcaster(url);
    // A 4xx status, such as a request for a token, still shows that the broadcaster is up.
    return status === undefined
      ? `${url.host} is not responding`
      : status < 500
        ? null
        : `${url.host} returned ${status}`;
  }

  async #requestBroadcaster(url: URL): Promise<number | undefined> {
    const { keys, certificate } = this.#options.trust ?? {};
    const request = { method: 'GET', path: url.pathname, forwardedFor: '' };
    const headers = keys && {
      [SERVICE_SIGNATURE_HEADER]: signServiceRequest(keys, 'notifier', 'broadcaster', request),
    };
    return await fetchServiceStatus(url, { ...(headers && { headers }), withinMs: REQUEST_TIMEOUT_MS }, certificate);
  }

  /** A running worker holds a shard lease. Its expiry is by the Redis clock. */
  async #checkWorker(): Promise<string | null> {
    const { redis } = this.#options;
    const [seconds] = await redis.time();
    const until = Number((await redis.hget(redisKeys.lease(0), 'until')) ?? 0);
    return until > Number(seconds) * 1000 ? null : 'no worker is running: nothing is stored and no alert is raised';
  }
}

async function until(holds: () => Promise<boolean>, withinMs: number): Promise<boolean> {
  const deadlineMs = performance.now() + withinMs;
  while (!(await holds())) {
    if (performance.now() > deadlineMs) return false;
    await delay(POLL_INTERVAL_MS);
  }
  return true;
}
