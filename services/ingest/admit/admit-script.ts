import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { MAX_CLOCK_AHEAD_MS } from '../../../contracts/redis/shard-epoch.ts';
import { MAX_METRICS_PER_DEVICE } from '../../../core/telemetry/reading.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineLuaScript, type RedisScript } from '../../../platform/redis/script.ts';
import { DurabilityWaiter, type DurabilityRequirement } from '../../../platform/redis/durability-waiter.ts';

/** Unit by metric name; null for a unitless metric. */
export type UnitsByMetric = ReadonlyMap<string, string | null>;

export interface EnvelopeToAdmit {
  readonly deviceId: string;
  /** Registry version that the envelope was checked against. */
  readonly registryVersion: number;
  /** Thumbprint of the signing key. */
  readonly key: string;
  readonly nonce: number;
  readonly createdMs: number;
  /** The encoded pack; empty for a request that only consumes its nonce. */
  readonly pack: string;
  /** Which readings have relative times, encoded as in contracts/redis/time-offset.ts. */
  readonly relative?: string | undefined;
  /** The device's registered metrics and the pack's new ones; undefined if the pack adds none. */
  readonly metrics: { readonly known: UnitsByMetric; readonly new: UnitsByMetric } | undefined;
}

/** Envelopes to append to one shard. */
export interface AdmitRequest {
  readonly shard: number;
  /** The shard's epoch as cached by the caller. */
  readonly epoch: string;
  /** Id of an entry that the caller saw in the log. If the log has lost it, the shard gets a new epoch. */
  readonly newest?: string | undefined;
  readonly envelopes: readonly EnvelopeToAdmit[];
}

export const ADMISSION_RESULTS = [
  'accepted',
  'replay-detected',
  'nonce-too-old',
  'stale',
  'unit-conflict',
  'too-many-metrics',
  /** The shard's storage backlog is at its limit. */
  'backlog-full',
] as const;
export type AdmissionResult = (typeof ADMISSION_RESULTS)[number];

export type AdmitReply =
  | {
      readonly kind: 'decided';
      readonly admissions: readonly AdmissionResult[];
      /** Envelopes checked against a registry version older than this are stale. */
      readonly trustVersion: number;
      /** Id of the newest appended entry; undefined if nothing was appended. */
      readonly newest: string | undefined;
    }
  /** The epoch differs from the caller's; `current` is undefined if the log has not been initialised. */
  | { readonly kind: 'other-epoch'; readonly current: string | undefined }
  /** A Redis command failed, so the outcome of the envelopes is unknown. */
  | { readonly kind: 'failed'; readonly message: string };

export interface AdmitOptions {
  /** Size of the replay window in nonces; a multiple of 8. */
  readonly replayWindow: number;
  /** Maximum number of unstored entries per shard. */
  readonly maxBacklog: number;
  /** Replication and fsync to wait for before an admission is acknowledged. */
  readonly safety?: DurabilityRequirement | undefined;
}

/** Runs admit.lua for the shards of one Redis node. If Redis does not respond, rejects with the outcome unknown. */
export class AdmitScript {
  readonly #durability: DurabilityWaiter | undefined;
  readonly #script: RedisScript;
  readonly #options: AdmitOptions;

  constructor(redis: Redis, options: AdmitOptions) {
    this.#durability = options.safety && new DurabilityWaiter(redis, options.safety);
    this.#options = options;
    this.#script = defineLuaScript(redis, 'ttAdmit', 'admit.lua', import.meta.url);
  }

  /** Returns one reply per request, in order. */
  async run(requests: readonly AdmitRequest[]): Promise<readonly AdmitReply[]> {
    const keys: string[] = [];
    const { replayWindow, maxBacklog } = this.#options;
    const values: (string | number)[] = [replayWindow, MAX_METRICS_PER_DEVICE, maxBacklog, consumerGroups.persist];
    values.push(MAX_CLOCK_AHEAD_MS);
    for (const { shard, epoch, newest, envelopes } of requests) {
      keys.push(
        redisKeys.readings(shard),
        redisKeys.epoch(shard),
        redisKeys.trustVersion(shard),
        redisKeys.ownTimes(shard),
      );
      values.push(epoch, newest ?? '', envelopes.length);
      for (const envelope of envelopes) {
        const { registryVersion, nonce, createdMs, pack, relative, metrics } = envelope;
        keys.push(redisKeys.replay(shard, envelope.key));
        if (metrics !== undefined) keys.push(redisKeys.metrics(shard, envelope.deviceId));
        values.push(registryVersion, nonce, createdMs, pack, metrics === undefined ? '' : encodeMetrics(metrics));
        values.push(relative ?? '', envelope.deviceId);
      }
    }
    const replies = await this.#script(keys, values);
    if (!Array.isArray(replies)) throw new Error('admit.lua did not return an array');
    const parsed = requests.map(({ envelopes }, index) => parseReply(replies[index], envelopes.length));
    await this.#waitForDurability(requests, parsed);
    return parsed;
  }

  /**
   * Replays wait for durability too: a device that retries after a timed-out wait must not be told that its reading is
   * a duplicate until the original is durable.
   */
  async #waitForDurability(requests: readonly AdmitRequest[], replies: readonly AdmitReply[]): Promise<void> {
    const [first] = requests;
    if (first === undefined) return;
    const hasWritten = replies.some((reply) => reply.kind === 'decided' && reply.newest !== undefined);
    await this.#durability?.wait(redisKeys.barrier(first.shard), !hasWritten);
  }
}

function encodeMetrics(metrics: NonNullable<EnvelopeToAdmit['metrics']>): string {
  const object = (units: UnitsByMetric) => Object.fromEntries([...units].map(([name, unit]) => [name, unit ?? '']));
  return JSON.stringify([object(metrics.known), object(metrics.new)]);
}

function parseReply(reply: unknown, expected: number): AdmitReply {
  const parts: readonly unknown[] = Array.isArray(reply) ? reply : [];
  const [kind, detail, newest, ...results] = parts;
  const text = typeof detail === 'string' ? detail : '';
  if (kind === 'epoch') return { kind: 'other-epoch', current: text === '' ? undefined : text };
  if (kind === 'error') return { kind: 'failed', message: text };
  const admissions = results.map((result) => ADMISSION_RESULTS.find((admission) => admission === result));
  const known = admissions.filter((admission) => admission !== undefined);
  if (kind !== 'decided' || known.length !== expected) {
    throw new Error('admit.lua returned the wrong number of results');
  }
  return {
    kind: 'decided',
    admissions: known,
    trustVersion: Number(text),
    newest: newest === '' ? undefined : String(newest),
  };
}
