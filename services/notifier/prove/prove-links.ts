import { setTimeout as delay } from 'node:timers/promises';
import type { ProvedLink } from '../../../contracts/api/proof.ts';
import { proofPath } from '../../../contracts/prover.ts';
import { redisKeys } from '../../../contracts/redis-keys.ts';
import type { AccountStores } from '../../../control/accounts/stored-account.ts';
import { IS_FAILING } from '../../../control/channels/channel-scope.ts';
import { askService } from '../../../platform/http/request-service.ts';
import { SERVICE_FIELD, signRequest } from '../../../platform/http/service-signature.ts';
import type { ServiceTrust } from '../../../platform/lifecycle/open-service-trust.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { sendProof } from './send-proof.ts';

const ANSWER_WITHIN_MS = 5000;
/** An alert takes less than a second; more than this is no warning. */
const SEEN_WITHIN_MS = 8000;
const HEARD_WITHIN_MS = 2000;
const LOOK_EVERY_MS = 50;
const EARLY_EVERY_MS = 2000;
const LOST_AFTER = 12;

export interface ProverOptions {
  readonly stores: AccountStores;
  /** Fails when it does not answer. */
  readonly redis: Redis;
  /** Where proofs are sent to; undefined where nobody has named one, and then only the parts are looked at. */
  readonly ingestUrl: string | undefined;
  readonly broadcasterUrl: string | undefined;
  /** By which a broadcaster knows us. */
  readonly trust?: ServiceTrust;
  /** Rejects when messages cannot become jobs. */
  readonly askQueue: () => Promise<unknown>;
  /** Services that start together are not all there at once: for so long only is told what works. */
  readonly patientForMs: number;
}

type Findings = readonly (readonly [ProvedLink, string | null])[];

/**
 * Sends something signed on the way that readings and their alerts go, and sees where it comes to, so that somebody hears of a broken part
 * before an earthquake does.
 */
export class Prover {
  readonly #options: ProverOptions;
  readonly #patientUntilMs: number;
  #hasBegun = false;
  /** How often in a row ingest did not know us. */
  #unknown = 0;
  /** After so many times it gets another key; each time that this does not help it waits twice as long. */
  #renewAfter = LOST_AFTER;

  constructor(options: ProverOptions) {
    this.#options = options;
    this.#patientUntilMs = performance.now() + options.patientForMs;
  }

  async pass(signal: AbortSignal): Promise<void> {
    if (!this.#hasBegun) await this.#begin();
    for (;;) {
      const findings = await this.#look();
      const isWell = findings.every(([, failure]) => failure === null);
      if (signal.aborted) return;
      if (isWell || performance.now() >= this.#patientUntilMs) return await this.#write(findings);
      await delay(EARLY_EVERY_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  /** Nobody has looked while it was away, which is over: what was broken then is found anew. */
  async #begin(): Promise<void> {
    await this.#options.stores.database.query(
      `UPDATE proofs SET looked_at = now(), failure = NULL WHERE looked_at < now() - interval '45 seconds'`,
    );
    this.#hasBegun = true;
  }

  async #look(): Promise<Findings> {
    const { broadcasterUrl, ingestUrl } = this.#options;
    const [way, notifier, channels] = await Promise.all([
      (ingestUrl === undefined ? this.#lookAtParts() : this.#goTheWay(ingestUrl)).catch((): Findings => [
        ['ingest', 'the Redis of the platform does not answer'],
      ]),
      this.#options.askQueue().then(
        () => null,
        () => 'the Redis of its jobs does not answer',
      ),
      this.#findFailingChannel(),
    ]);
    const known = way.filter(([link]) => link !== 'broadcaster' || broadcasterUrl !== undefined);
    return [...known, ['notifier', notifier], ['channels', channels]];
  }

  async #goTheWay(ingestUrl: string): Promise<Findings> {
    const { stores, redis, broadcasterUrl } = this.#options;
    // A worker of an earlier version beside ours takes out of the projection what it does not know, and nobody puts it back.
    const isLost = this.#unknown >= this.#renewAfter;
    if (isLost) this.#renewAfter *= 2;
    const sent = await sendProof({ stores, redis, ingestUrl, isLost });
    if ('isUnknown' in sent) this.#unknown += 1;
    else [this.#unknown, this.#renewAfter] = [0, LOST_AFTER];
    if ('failure' in sent) {
      const parts = await this.#lookAtParts();
      // Without a worker it takes nothing in any more after a while, which is no fault of its own.
      const isOfWorker = sent.isRefused && parts.some(([link, failure]) => link === 'worker' && failure !== null);
      return [['ingest', isOfWorker ? null : sent.failure], ...parts];
    }
    const wasSeen = await until(async () => (await redis.get(redisKeys.proof)) === sent.nonce, SEEN_WITHIN_MS);
    if (!wasSeen) {
      const late = 'no worker looks at readings in time';
      return [
        ['ingest', null],
        ['worker', (await this.#findIdleWorker()) ?? late],
        ['broadcaster', await this.#findSilentBroadcaster()],
      ];
    }
    const isHeard = async (): Promise<boolean> =>
      broadcasterUrl === undefined ||
      (await this.#askBroadcaster(new URL(proofPath(sent.nonce), broadcasterUrl))) === 200;
    const wasHeard = await until(isHeard, HEARD_WITHIN_MS);
    return [
      ...([
        ['ingest', null],
        ['worker', null],
      ] as const),
      ['broadcaster', wasHeard ? null : ((await this.#findSilentBroadcaster()) ?? 'it does not hear of alerts')],
    ];
  }

  /** Where nothing goes the way: whether they would do their work. */
  async #lookAtParts(): Promise<Findings> {
    return [
      ['worker', await this.#findIdleWorker()],
      ['broadcaster', await this.#findSilentBroadcaster()],
    ];
  }

  async #findSilentBroadcaster(): Promise<string | null> {
    const { broadcasterUrl } = this.#options;
    if (broadcasterUrl === undefined) return null;
    const url = new URL('/v1/alerts/active', broadcasterUrl);
    const status = await this.#askBroadcaster(url);
    // Whoever asks for a token answers too.
    return status === undefined ? `${url.host} does not answer` : status < 500 ? null : `${url.host} answers ${status}`;
  }

  async #askBroadcaster(url: URL): Promise<number | undefined> {
    const { keys, certificate } = this.#options.trust ?? {};
    const request = { method: 'GET', path: url.pathname, forwardedFor: '' };
    const headers = keys && { [SERVICE_FIELD]: signRequest(keys, 'notifier', 'broadcaster', request) };
    return await askService(url, { ...(headers && { headers }), withinMs: ANSWER_WITHIN_MS }, certificate);
  }

  /** A worker that runs has the lease of each shard; it ends by the clock of Redis. */
  async #findIdleWorker(): Promise<string | null> {
    const { redis } = this.#options;
    const [seconds] = await redis.time();
    const until = Number((await redis.hget(redisKeys.lease(0), 'until')) ?? 0);
    return until > Number(seconds) * 1000 ? null : 'no worker is running: nothing is stored and no alert is raised';
  }

  async #findFailingChannel(): Promise<string | null> {
    const { rows } = await this.#options.stores.database.query<{ name: string; failure: string }>(
      `SELECT name, failure FROM channels c WHERE ${IS_FAILING} ORDER BY failing_since LIMIT 1`,
    );
    const [channel] = rows;
    return channel === undefined ? null : `${channel.name}: ${channel.failure}`;
  }

  async #write(findings: Findings): Promise<void> {
    await this.#options.stores.database.query(
      `INSERT INTO proofs (link, proved_at, failure, looked_at)
       SELECT link, CASE WHEN failure IS NULL THEN now() END, failure, now() FROM json_to_recordset($1) AS f (link text, failure text)
       ON CONFLICT (link) DO UPDATE SET proved_at = coalesce(excluded.proved_at, proofs.proved_at), failure = excluded.failure,
         looked_at = excluded.looked_at`,
      [JSON.stringify(findings.map(([link, failure]) => ({ link, failure })))],
    );
  }
}

async function until(holds: () => Promise<boolean>, withinMs: number): Promise<boolean> {
  const deadlineMs = performance.now() + withinMs;
  while (!(await holds())) {
    if (performance.now() > deadlineMs) return false;
    await delay(LOOK_EVERY_MS);
  }
  return true;
}
