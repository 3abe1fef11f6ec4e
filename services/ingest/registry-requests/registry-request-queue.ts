import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { createProblemDetails } from '../../../contracts/protocol/problem.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import {
  encodeRegistryRequest,
  encodeRegistryRequestStatus,
  parseRegistryRequestStatus,
  REGISTRY_REQUEST_FIELD,
  REGISTRY_REQUEST_STATUS_TTL_S,
  registryRequestStatusOf,
  type QueuedEnrolment,
  type QueuedKeyRotation,
  type RegistryRequestKind,
  type RegistryRequestOutcome,
  type RegistryRequestStatus,
} from '../../../contracts/redis/registry-request.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { SourceBlocker } from '../blocking/source-blocker.ts';
import type { RequestArrival } from '../http-request.ts';
import { quotaExceededRejection } from '../limit/limit-outcome.ts';
import { rateLimitStatusOf } from '../../../core/limits/rate-limit-status.ts';
import type { RateLimiter } from '../limit/rate-limiter.ts';
import { serviceUnavailable, rejectedOutcome, type HttpOutcome, type UnavailableReason } from '../outcome.ts';

export interface RegistryRequestQueueDependencies {
  readonly redis: Redis;
  readonly limiter: RateLimiter;
  readonly blocker: Pick<SourceBlocker, 'checkAddress'>;
  readonly registry: { advance(version: number): void };
}

export interface RegistryRequestQueueOptions {
  /** How long a response waits for the worker and the projection. */
  readonly waitMs: number;
  readonly log: Logger;
}

/** Maximum queued requests while the worker is down; about 500 bytes each. */
const MAX_BACKLOG = 10_000;
/** Interval at which each waiting request polls Redis for its outcome. */
const POLL_INTERVAL_MS = 50;
const MAX_WAITING = 500;
const ID_BYTES = 16;

const PATHS = { enrolment: '/v1/enrolments', key: '/v1/keys' } as const satisfies Record<RegistryRequestKind, string>;

type Distribute<T> = T extends unknown ? Omit<T, 'id'> : never;
type Submission = Distribute<QueuedEnrolment | QueuedKeyRotation>;

/** Queues enrolment and key requests for the worker and reports their outcome. */
export class RegistryRequestQueue {
  readonly #parts: RegistryRequestQueueDependencies;
  readonly #options: RegistryRequestQueueOptions;
  #waiting = 0;
  #closed = false;

  constructor(parts: RegistryRequestQueueDependencies, options: RegistryRequestQueueOptions) {
    this.#parts = parts;
    this.#options = options;
  }

  /** Ends all waits after their next poll. Unfinished requests get a `pending` response. */
  close(): void {
    this.#closed = true;
  }

  /** @param secrets fields for the response only; never stored */
  async submit(submission: Submission, secrets: Readonly<Record<string, string>>): Promise<HttpOutcome> {
    const { redis } = this.#parts;
    const request = { ...submission, id: randomBytes(ID_BYTES).toString('base64url') };
    const stateKey = redisKeys.requestState(request.id);
    try {
      if ((await redis.xlen(redisKeys.requests)) >= MAX_BACKLOG) {
        return serviceUnavailable('requests-full');
      }
      // One transaction, so that a queued request always has a status.
      const results = await redis
        .multi()
        .set(
          stateKey,
          encodeRegistryRequestStatus(registryRequestStatusOf(request, null)),
          'EX',
          REGISTRY_REQUEST_STATUS_TTL_S,
        )
        .xadd(redisKeys.requests, '*', REGISTRY_REQUEST_FIELD, encodeRegistryRequest(request))
        .exec();
      const failed = results?.find(([error]) => error !== null)?.[0];
      if (failed) throw failed;
    } catch (error) {
      return this.#unavailable(error, 'requests-unwritable');
    }
    const location = `${PATHS[request.kind]}/${request.id}`;
    const outcome = await this.#waitForOutcome(stateKey);
    if (outcome?.state === 'refused') return rejectedOutcome(outcome.code);
    const fields = { device_id: request.device, key_id: request.key.id, ...secrets };
    return outcome === undefined
      ? { kind: 'pending', location, body: { state: 'pending', ...fields } }
      : { kind: 'registered', location, body: { state: 'done', ...fields } };
  }

  /** Returns the status of a request. */
  async read(kind: RegistryRequestKind, id: string, { source, receivedMs }: RequestArrival): Promise<HttpOutcome> {
    const blocked = this.#parts.blocker.checkAddress(source, receivedMs);
    if (blocked !== undefined) return blocked;
    const verdict = this.#parts.limiter.decideAnonymous(source, receivedMs * 1000);
    if (!verdict.allowed) return quotaExceededRejection(verdict);
    const rateLimit = rateLimitStatusOf(verdict);
    try {
      const { state, outcome } = await this.#readStatus(redisKeys.requestState(id));
      if (state?.kind !== kind) return { ...rejectedOutcome('not-found'), rateLimit };
      const fields = { device_id: state.device, key_id: state.key };
      return {
        kind: 'read',
        rateLimit,
        body: { state: outcome?.state ?? 'pending', ...fields, ...problemIn(outcome) },
      };
    } catch (error) {
      return this.#unavailable(error, 'requests-unreadable');
    }
  }

  /** Polls for the outcome. Returns undefined if the request is still pending at the deadline. */
  async #waitForOutcome(stateKey: string): Promise<RegistryRequestOutcome | undefined> {
    const untilMs = performance.now() + this.#options.waitMs;
    if (this.#waiting >= MAX_WAITING) return undefined;
    this.#waiting += 1;
    try {
      while (!this.#closed && performance.now() < untilMs) {
        await delay(POLL_INTERVAL_MS);
        const { outcome } = await this.#readStatus(stateKey);
        if (outcome !== undefined) return outcome;
      }
      return undefined;
    } catch (error) {
      // The request is already queued, so report it as pending rather than failed.
      this.#options.log.debug({ err: error }, 'failed to poll the outcome of a registry request');
      return undefined;
    } finally {
      this.#waiting -= 1;
    }
  }

  /** A change counts as done only once it is projected; until then ingest would still reject the device. */
  async #readStatus(stateKey: string): Promise<{
    readonly state: RegistryRequestStatus | undefined;
    readonly outcome: RegistryRequestOutcome | undefined;
  }> {
    const [json, projected] = await this.#parts.redis.mget(stateKey, redisKeys.registryVersion);
    const state = typeof json === 'string' ? parseRegistryRequestStatus(json) : undefined;
    const outcome = state?.outcome ?? undefined;
    if (outcome?.state !== 'done') return { state, outcome };
    if (BigInt(projected ?? '0') < BigInt(outcome.version)) return { state, outcome: undefined };
    this.#parts.registry.advance(Number(outcome.version));
    return { state, outcome };
  }

  #unavailable(error: unknown, cause: UnavailableReason): HttpOutcome {
    this.#options.log.debug({ err: error, cause }, 'failed to process a registry request');
    return serviceUnavailable(cause);
  }
}

function problemIn(outcome: RegistryRequestOutcome | undefined): Record<string, unknown> {
  return outcome?.state === 'refused' ? { problem: createProblemDetails(outcome.code) } : {};
}
