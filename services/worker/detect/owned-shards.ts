import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { parseRuleStateKey } from '../../../core/detection/engine/rule-state-store.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineLuaScript, type RedisScript } from '../../../platform/redis/script.ts';
import { inOwnTurn } from '../time-slicer.ts';
import type { TriggerLog } from '../triggers/trigger-log.ts';
import { readSavedShard } from './read-saved-shard.ts';
import { ReconcileSweep } from './reconcile-sweep.ts';
import { BackgroundWriter } from './background-writer.ts';
import type { DetectionRegistryCache } from './registry-cache.ts';
import type { RuleCostTracker } from './rule-cost-tracker.ts';
import { ShardDetector, type ShardTakeoverState } from './shard-detector.ts';
import type { ShardIngestStats } from './shard-ingest-stats.ts';
import { DirtyShardState } from './dirty-state.ts';

/** Dependencies shared by the detection of all shards. */
export interface DetectDependencies {
  readonly registry: DetectionRegistryCache;
  readonly alerts: AlertLog;
  readonly triggers: TriggerLog;
  readonly times: RuleCostTracker;
  readonly log: Logger;
}

export interface OwnedShard {
  /** Key of the shard's log. */
  readonly stream: string;
  readonly detector: ShardDetector;
  readonly intake: ShardIngestStats;
  readonly sweep: ReconcileSweep;
  readonly dirty: DirtyShardState;
  /** Fencing token of this worker's lease on the shard. */
  readonly token: number;
}

/**
 * The detection state of the shards that this worker owns: restores it on takeover, checkpoints it, and hands it over.
 */
export class OwnedShards {
  readonly #redis: Redis;
  readonly #checkpointScript: RedisScript;
  readonly #presenceScript: RedisScript;
  readonly #shardCount: number;
  readonly #registry: DetectionRegistryCache;
  readonly #alerts: AlertLog;
  readonly #triggers: TriggerLog;
  readonly #times: RuleCostTracker;
  readonly #log: Logger;
  readonly #shards = new Map<number, OwnedShard>();
  readonly #writer = new BackgroundWriter();
  /** Fractional number of shards carried over to the next `checkpointInBackground`. */
  #due = 0;
  /** Value of `AlertLog.losses` when the shards were loaded. */
  #losses = 0;

  constructor(redis: Redis, shardCount: number, dependencies: DetectDependencies) {
    this.#redis = redis;
    this.#checkpointScript = defineLuaScript(redis, 'ttKeepCheckpoint', 'checkpoint.lua', import.meta.url);
    this.#presenceScript = defineLuaScript(redis, 'ttSavePresence', 'save-presence.lua', import.meta.url);
    this.#shardCount = shardCount;
    this.#registry = dependencies.registry;
    this.#alerts = dependencies.alerts;
    this.#triggers = dependencies.triggers;
    this.#times = dependencies.times;
    this.#log = dependencies.log;
  }

  get all(): ReadonlyMap<number, OwnedShard> {
    return this.#shards;
  }

  /** Discards all in-memory state, so that the next pass restarts from the checkpoints. */
  async clear(): Promise<void> {
    await this.#writer.settle().catch(() => undefined);
    this.#shards.clear();
  }

  /** Whether exactly these shards are loaded, under these fencing tokens, and their state is valid. */
  isCurrent(shards: ReadonlyMap<number, number>): boolean {
    this.#writer.throwFailure();
    for (const [shard, token] of shards) if (this.#shards.get(shard)?.token !== token) return false;
    return shards.size === this.#shards.size && this.#losses === this.#alerts.losses;
  }

  /**
   * Loads newly acquired shards, and checkpoints and drops lost ones.
   *
   * @param shards fencing token of each owned shard
   */
  async sync(shards: ReadonlyMap<number, number>): Promise<void> {
    const isLost = ([shard, { token }]: readonly [number, OwnedShard]): boolean => shards.get(shard) !== token;
    await this.#writer.settle();
    // Another loop found that transitions were lost. Ours may be among them, so replay from the checkpoints.
    if (this.#losses !== this.#alerts.losses) this.#shards.clear();
    this.#losses = this.#alerts.losses;
    const lost = [...this.#shards].filter(isLost);
    await this.#checkpointShards(lost);
    for (const [shard] of lost) {
      this.#shards.delete(shard);
      this.#times.dropShard(shard);
    }
    const acquired = [...shards].filter(([shard]) => !this.#shards.has(shard));
    if (acquired.length > 0) await this.#takeOver(acquired);
  }

  /** Checkpoints all shards. Call only after the last pass has ended. */
  async checkpoint(): Promise<void> {
    await this.untilWritten();
    await this.#checkpointShards([...this.#shards]);
  }

  async untilWritten(): Promise<void> {
    await this.#writer.settle();
  }

  /** Whether a background checkpoint is still being written. */
  get isWriting(): boolean {
    return this.#writer.isBusy;
  }

  /**
   * Snapshots some shards and writes their checkpoints in the background. Call only between passes.
   *
   * @param share fraction of the shards to checkpoint, in round-robin order
   */
  checkpointInBackground(share: number): void {
    const count = Math.min(this.#shards.size, this.#due + share * this.#shards.size);
    this.#due = count % 1;
    const next = [...this.#shards].slice(0, Math.floor(count));
    // Move these shards to the end of the round-robin order.
    for (const [shard, detection] of next) {
      this.#shards.delete(shard);
      this.#shards.set(shard, detection);
    }
    this.#writer.start(this.#checkpointShards(next.filter(([, { dirty }]) => dirty.isTouched || dirty.isDue)));
  }

  async #checkpointShards(detections: readonly (readonly [number, OwnedShard])[]): Promise<void> {
    for (const [, { detector, intake, dirty }] of detections) dirty.collect(detector, intake);
    // Save presence first: entries before a checkpoint are not replayed.
    await this.#savePresence();
    if (detections.length === 0) return;
    // Entries before a checkpoint are not replayed, so every transition that they caused must be durable first.
    if (!(await this.#alerts.confirm())) return;
    if (this.#losses !== this.#alerts.losses) throw new Error('alerts were lost since these shards were loaded');
    const due = detections.filter(([, { dirty }]) => dirty.isDue);
    const saved = await Promise.all(
      due.map(([shard, { dirty, token }]) =>
        this.#checkpointScript(
          [
            redisKeys.detect(shard),
            redisKeys.lease(shard),
            redisKeys.contacts(shard),
            redisKeys.ingestCounts(shard),
            redisKeys.sensors(shard),
            redisKeys.sensorProblems(shard),
          ],
          [token, dirty.drain()],
        ),
      ),
    );
    // Another worker owns the shard or is further ahead, so its checkpoint is authoritative.
    for (const [index, [shard]] of due.entries()) if (saved[index] === 0) this.#shards.delete(shard);
  }

  /** Writes the presence of all owned shards, which association needs promptly. */
  async #savePresence(): Promise<void> {
    const changed = [...this.#shards].filter(([, { detector }]) => detector.hasChangedPresence);
    await Promise.all(
      changed.map(async ([shard, { detector }]) => {
        const presence = detector.takeChangedPresence();
        if (Object.keys(presence).length === 0) return;
        await this.#presenceScript(
          [redisKeys.presence(shard), redisKeys.presenceVersion(shard)],
          Object.entries(presence).flat(),
        );
      }),
    );
  }

  /**
   * Loads shards from their checkpoints. The previous owner is fenced first, or it could still publish after the read.
   *
   * A large fleet takes longer to load than a lease lasts. The shards are therefore read one at a time, and parsed in
   * steps, so that renewals get through. Otherwise each takeover would lose the leases, and cause the next one.
   */
  async #takeOver(shards: readonly (readonly [number, number])[]): Promise<void> {
    await Promise.all(
      shards.flatMap(([lease, token]) => [
        this.#alerts.takeOver({ lease, token }),
        this.#triggers.takeOver({ lease, token }),
      ]),
    );
    const [rules, alertStatus] = await Promise.all([this.#registry.rules(), this.#alerts.readStatuses()]);
    const [active, cancelled] = [this.#byShard(alertStatus.active), this.#byShard(alertStatus.cancelled)];
    for (const [shard, token] of shards) {
      const saved = await readSavedShard(this.#redis, shard, this.#log);
      const { checkpoint, presence, sensors, intake } = saved;
      const takeover: ShardTakeoverState = {
        active: active.get(shard) ?? new Set(),
        // A rule that is created with the id of a deleted one must be able to raise its alert.
        cancelled: new Set([...(cancelled.get(shard) ?? [])].filter((key) => rules.find(parseRuleStateKey(key).rule))),
        ends: alertStatus.ends,
        emitsTriggers: (rule) => rules.emitsTriggers(rule),
        presence,
        sensors,
      };
      const detector = await inOwnTurn(() => new ShardDetector(checkpoint, takeover));
      for (const [device, { atUs }] of intake.lastSeen) {
        if (atUs >= saved.staleFromUs) detector.states.series.forget(device);
      }
      const sweep = new ReconcileSweep(this.#registry, detector, intake);
      const dirty = new DirtyShardState();
      dirty.isUnfilled = saved.isUnfilled;
      this.#shards.set(shard, { stream: redisKeys.readings(shard), detector, intake, sweep, dirty, token });
    }
  }

  #byShard(alerts: ReadonlySet<string>): ReadonlyMap<number, ReadonlySet<string>> {
    const shards = new Map<number, Set<string>>();
    for (const alert of alerts) {
      const shard = shardOf(alert.slice(alert.indexOf('|') + 1), this.#shardCount);
      const known = shards.get(shard);
      if (known === undefined) shards.set(shard, new Set([alert]));
      else known.add(alert);
    }
    return shards;
  }
}
