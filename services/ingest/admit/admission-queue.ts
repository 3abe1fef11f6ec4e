import { Cluster } from 'ioredis';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { RedisCallBatcher } from '../../../platform/redis/call-batcher.ts';
import {
  AdmitScript,
  type AdmissionResult,
  type AdmitOptions,
  type AdmitReply,
  type EnvelopeToAdmit,
} from './admit-script.ts';

export type AdmissionOutcome =
  | Exclude<AdmissionResult, 'stale'>
  /** The shard's log has not been initialised, so nothing can be admitted yet. */
  | 'no-log'
  /** Not admitted: the registry advanced to this version after the envelope was checked. */
  | { readonly staleBefore: number };

/** Larger batches block Redis for more than half a millisecond. */
const MAX_BATCH = 64;
/** How long a shard counts as full. It must expire: an unready instance gets no traffic that would show recovery. */
const FULL_STATE_TTL_MS = 5000;

interface QueuedEnvelope {
  readonly shard: number;
  readonly envelope: EnvelopeToAdmit;
}

interface ShardBatch {
  readonly shard: number;
  /** The shard's epoch; empty while unknown. */
  epoch: string;
  /** Entry id that the log must still contain; undefined to skip the check for data loss. */
  newest: string | undefined;
  readonly envelopes: EnvelopeToAdmit[];
  /** Index of each envelope in the batch. */
  readonly positions: number[];
}

/** Batches envelopes into calls of admit.lua. */
export class AdmissionQueue {
  readonly #redis: Redis;
  readonly #script: AdmitScript;
  readonly #shardCount: number;
  readonly #epochs = new Map<number, string>();
  /** Id of the newest acknowledged entry, by shard. */
  readonly #newestEntryIds = new Map<number, string>();
  /** Shards not written since a reconnect. Redis may have restarted from an older file and lost entries. */
  readonly #unconfirmedShards = new Set<number>();
  /** Monotonic time of each shard's last `backlog-full` rejection. */
  readonly #fullAtMs = new Map<number, number>();
  #admittedAtMs = -Infinity;
  readonly #observeSeconds: (seconds: number) => void;
  readonly #batcher: RedisCallBatcher<QueuedEnvelope, AdmissionOutcome>;

  /** @param observeSeconds receives the round-trip time of each batch */
  constructor(
    redis: Redis,
    shardCount: number,
    options: AdmitOptions,
    observeSeconds: (seconds: number) => void = () => undefined,
  ) {
    this.#observeSeconds = observeSeconds;
    this.#redis = redis;
    this.#script = new AdmitScript(redis, options);
    this.#shardCount = shardCount;
    redis.on('ready', () => {
      for (const shard of this.#newestEntryIds.keys()) this.#unconfirmedShards.add(shard);
    });
    this.#batcher = new RedisCallBatcher({ redis, maxBatch: MAX_BATCH, run: (waiting) => this.#admitAll(waiting) });
  }

  /** Shards that recently rejected an envelope because their storage backlog was full. */
  get fullShards(): readonly number[] {
    const sinceMs = performance.now() - FULL_STATE_TTL_MS;
    return [...this.#fullAtMs].flatMap(([shard, atMs]) => (atMs > sinceMs ? [shard] : []));
  }

  get waiting(): number {
    return this.#batcher.waiting;
  }

  /** Whether every recent envelope was rejected because of a full backlog. */
  get isRejectingAll(): boolean {
    return this.fullShards.length > 0 && performance.now() - this.#admittedAtMs > FULL_STATE_TTL_MS;
  }

  /** Rejects when Redis fails. The envelope may or may not be in the log, so the device must retry. */
  admit(envelope: EnvelopeToAdmit): Promise<AdmissionOutcome> {
    const shard = shardOf(envelope.deviceId, this.#shardCount);
    return this.#batcher.run(shard, { shard, envelope });
  }

  async #admitAll(waiting: readonly QueuedEnvelope[]): Promise<readonly (AdmissionOutcome | Error)[]> {
    const outcomes: (AdmissionOutcome | Error)[] = waiting.map(() => 'no-log');
    let groups = groupByShard(waiting);
    // Retry once if a shard's epoch differs from the cached one.
    for (let attempt = 0; attempt < 2 && groups.length > 0; attempt += 1) {
      groups = await this.#attempt(groups, (position, outcome) => (outcomes[position] = outcome));
    }
    return outcomes;
  }

  /** Returns the groups to retry because their shard's epoch has changed. */
  async #attempt(
    groups: readonly ShardBatch[],
    settle: (position: number, outcome: AdmissionOutcome | Error) => void,
  ): Promise<ShardBatch[]> {
    await this.#loadEpochs(groups);
    for (const group of groups) {
      group.epoch = this.#epochs.get(group.shard) ?? '';
      group.newest = this.#mayHaveLostEntries(group.shard) ? this.#newestEntryIds.get(group.shard) : undefined;
    }
    const requests = groups.filter(({ epoch }) => epoch !== '');
    const startedMs = performance.now();
    const replies = requests.length === 0 ? [] : await this.#script.run(requests);
    const nowMs = performance.now();
    if (requests.length > 0) this.#observeSeconds((nowMs - startedMs) / 1000);
    return requests.filter((group, index) => {
      const reply = replies[index];
      if (reply?.kind === 'other-epoch') {
        this.#newestEntryIds.delete(group.shard);
        if (reply.current === undefined) this.#epochs.delete(group.shard);
        else this.#epochs.set(group.shard, reply.current);
        return reply.current !== undefined;
      }
      if (reply?.kind === 'decided') {
        if (group.newest !== undefined) this.#unconfirmedShards.delete(group.shard);
        if (reply.newest !== undefined) this.#newestEntryIds.set(group.shard, reply.newest);
      }
      for (const [at, position] of group.positions.entries()) {
        const outcome = outcomeAt(reply, at);
        if (outcome === 'backlog-full') this.#fullAtMs.set(group.shard, nowMs);
        else if (outcome === 'accepted') this.#admittedAtMs = nowMs;
        settle(position, outcome);
      }
      return false;
    });
  }

  /** An unbroken connection still reaches the same server, except in a cluster, where failover needs no reconnect. */
  #mayHaveLostEntries(shard: number): boolean {
    return this.#redis instanceof Cluster || this.#unconfirmedShards.has(shard);
  }

  async #loadEpochs(groups: readonly ShardBatch[]): Promise<void> {
    const unknown = groups.filter(({ shard }) => !this.#epochs.has(shard));
    if (unknown.length === 0) return;
    const epochs = await this.#redis.mget(unknown.map(({ shard }) => redisKeys.epoch(shard)));
    for (const [index, { shard }] of unknown.entries()) {
      const epoch = epochs[index];
      if (typeof epoch === 'string') this.#epochs.set(shard, epoch);
    }
  }
}

function groupByShard(waiting: readonly QueuedEnvelope[]): ShardBatch[] {
  const groups = new Map<number, ShardBatch>();
  for (const [position, { shard, envelope }] of waiting.entries()) {
    const group = groups.get(shard);
    if (group === undefined)
      groups.set(shard, { shard, epoch: '', newest: undefined, envelopes: [envelope], positions: [position] });
    else {
      group.envelopes.push(envelope);
      group.positions.push(position);
    }
  }
  return [...groups.values()];
}

function outcomeAt(reply: AdmitReply | undefined, index: number): AdmissionOutcome | Error {
  if (reply?.kind !== 'decided')
    return new Error(reply?.kind === 'failed' ? reply.message : 'admit.lua returned no result for a shard');
  const admission = reply.admissions[index];
  if (admission === undefined) return new Error('admit.lua returned no result for an envelope');
  return admission === 'stale' ? { staleBefore: reply.trustVersion } : admission;
}
