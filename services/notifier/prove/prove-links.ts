import { setTimeout as delay } from 'node:timers/promises';
import { proofPath } from '../../../contracts/redis/probe-device.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { AccountStores } from '../../../control/identity/accounts/stored-account.ts';
import { openProver, type ProverIdentity } from '../../../control/system/health/open-prover.ts';
import { askService } from '../../../platform/http/request-service.ts';
import { SERVICE_FIELD, signRequest } from '../../../platform/http/service-signature.ts';
import type { ServiceTrust } from '../../../platform/lifecycle/open-service-trust.ts';
import { waitAtMost } from '../../../platform/lifecycle/wait-at-most.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { ProbeLog, type LinkResults } from './probe-log.ts';
import { sendProof } from './send-proof.ts';

const ANSWER_WITHIN_MS = 5000;
/** An alert takes less than a second; more than this is no warning. */
const SEEN_WITHIN_MS = 8000;
const HEARD_WITHIN_MS = 2000;
const LOOK_EVERY_MS = 50;
const EARLY_EVERY_MS = 2000;
const IDENTITY_WITHIN_MS = 2000;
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
  /** Why this notifier could not send, whatever the other parts do. */
  readonly findOwnFault?: () => string | undefined;
  readonly isStreamOnly?: boolean;
}

/**
 * Sends something signed on the way that readings and their alerts go, and sees where it comes to, so that somebody hears of a broken part
 * before an earthquake does.
 */
export class Prover {
  readonly #options: ProverOptions;
  #patientUntilMs: number;
  readonly #log: ProbeLog;
  /** The last one that PostgreSQL gave, so that the probe goes on without it. */
  #identity: ProverIdentity | undefined;
  /** How often in a row ingest did not know us. */
  #unknown = 0;
  /** After so many times it gets another key; each time that this does not help it waits twice as long. */
  #renewAfter = LOST_AFTER;

  constructor(options: ProverOptions) {
    this.#options = options;
    this.#log = new ProbeLog(options.stores.database, options.redis, options.isStreamOnly ?? false);
    this.#patientUntilMs = performance.now() + options.patientForMs;
  }

  async pass(signal: AbortSignal): Promise<void> {
    for (;;) {
      const findings = await this.#look();
      const isWell = findings.every(([, failure]) => failure === null);
      if (signal.aborted) return;
      // Everything has started: from now on a failure is real.
      if (isWell) this.#patientUntilMs = 0;
      if (isWell || performance.now() >= this.#patientUntilMs) return await this.#log.write(findings);
      await delay(EARLY_EVERY_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  async #look(): Promise<LinkResults> {
    const { broadcasterUrl, ingestUrl } = this.#options;
    const [way, notifier] = await Promise.all([
      (ingestUrl === undefined ? this.#lookAtParts() : this.#goTheWay(ingestUrl)).catch((): LinkResults => [
        ['ingest', 'the Redis of the platform does not answer'],
      ]),
      this.#options.askQueue().then(
        () => null,
        () => 'the Redis of its jobs does not answer',
      ),
    ]);
    const known = way.filter(([link]) => link !== 'broadcaster' || broadcasterUrl !== undefined);
    return [...known, ['notifier', notifier ?? this.#options.findOwnFault?.() ?? null]];
  }

  async #goTheWay(ingestUrl: string): Promise<LinkResults> {
    const { stores, redis, broadcasterUrl } = this.#options;
    // A worker of an earlier version beside ours takes out of the projection what it does not know, and nobody puts it back.
    const isLost = this.#unknown >= this.#renewAfter;
    if (isLost) this.#renewAfter *= 2;
    const opening = openProver(stores, isLost).catch(() => undefined);
    this.#identity = (await waitAtMost(IDENTITY_WITHIN_MS, opening)) ?? this.#identity;
    if (this.#identity === undefined) return await this.#lookAtParts();
    const sent = await sendProof({ identity: this.#identity, redis, ingestUrl });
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
  async #lookAtParts(): Promise<LinkResults> {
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
}

async function until(holds: () => Promise<boolean>, withinMs: number): Promise<boolean> {
  const deadlineMs = performance.now() + withinMs;
  while (!(await holds())) {
    if (performance.now() > deadlineMs) return false;
    await delay(LOOK_EVERY_MS);
  }
  return true;
}
