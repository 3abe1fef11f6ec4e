import { parseDetectCheckpoint } from '../../../contracts/redis/detect-checkpoint.ts';
import { PresenceReader } from '../../../contracts/redis/presence.ts';
import { parseContacts, parseIngestCounts } from '../../../contracts/redis/ingest-counts.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseSensorStates } from '../../../contracts/redis/sensor-health.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineScript, type Script } from '../../../platform/redis/script.ts';
import type { TriggerLog } from '../triggers/trigger-log.ts';
import { BesidePasses } from './beside-passes.ts';
import type { RegistryView } from './registry-view.ts';
import type { RuleTimes } from './rule-times.ts';
import { ShardDetector } from './shard-detector.ts';
import { ShardIntake } from './shard-intake.ts';
import { UnkeptChanges } from './unkept-changes.ts';

/** What detection works with, in all of its shards. */
export interface DetectCollaborators {
  readonly registry: RegistryView;
  readonly alerts: AlertLog;
  readonly triggers: TriggerLog;
  readonly times: RuleTimes;
  readonly log: Logger;
}

export interface Detection {
  readonly detector: ShardDetector;
  readonly intake: ShardIntake;
  readonly unkept: UnkeptChanges;
  /** By which this worker has the shard. */
  readonly token: number;
  /** State of the registry for which devices that are raised have been looked up. */
  lookedUpAt?: number;
}

/** The shards that this worker has: taken up from their last checkpoints, kept while it goes on, and left to others. */
export class HeldDetections {
  readonly #redis: Redis;
  readonly #keep: Script;
  readonly #hear: Script;
  readonly #shardCount: number;
  readonly #registry: RegistryView;
  readonly #alerts: AlertLog;
  readonly #triggers: TriggerLog;
  readonly #times: RuleTimes;
  readonly #log: Logger;
  readonly #detections = new Map<number, Detection>();
  readonly #writing = new BesidePasses();
  /** What is left of a shard when shares of them are kept. */
  #due = 0;
  /** Of the alerts, as they were when the detections began. */
  #losses = 0;

  constructor(redis: Redis, shardCount: number, collaborators: DetectCollaborators) {
    this.#redis = redis;
    this.#keep = defineScript(redis, 'ttKeepCheckpoint', 'checkpoint.lua', import.meta.url);
    this.#hear = defineScript(redis, 'ttKeepHeard', 'keep-heard.lua', import.meta.url);
    this.#shardCount = shardCount;
    this.#registry = collaborators.registry;
    this.#alerts = collaborators.alerts;
    this.#triggers = collaborators.triggers;
    this.#times = collaborators.times;
    this.#log = collaborators.log;
  }

  get all(): ReadonlyMap<number, Detection> {
    return this.#detections;
  }

  /** The next pass begins again at the checkpoints. */
  async clear(): Promise<void> {
    await this.#writing.settle().catch(() => undefined);
    this.#detections.clear();
  }

  /**
   * Takes up the shards that are new to this worker, and leaves those that it has no more.
   *
   * @param shards to their fencing tokens
   */
  async follow(shards: ReadonlyMap<number, number>): Promise<void> {
    this.#writing.throwFailure();
    const isLost = ([shard, { token }]: readonly [number, Detection]): boolean => shards.get(shard) !== token;
    const isSame = shards.size === this.#detections.size && ![...this.#detections].some(isLost);
    if (isSame && this.#losses === this.#alerts.losses) return;
    await this.#writing.settle();
    // Another loop found that transitions are gone; ours may be among them.
    if (this.#losses !== this.#alerts.losses) this.#detections.clear();
    this.#losses = this.#alerts.losses;
    const lost = [...this.#detections].filter(isLost);
    await this.#keepAll(lost);
    for (const [shard] of lost) {
      this.#detections.delete(shard);
      this.#times.leave(shard);
    }
    const taken = [...shards].filter(([shard]) => !this.#detections.has(shard));
    if (taken.length > 0) await this.#takeOver(taken);
  }

  /** Once the passes have ended. */
  async keep(): Promise<void> {
    await this.untilWritten();
    await this.#keepAll([...this.#detections]);
  }

  async untilWritten(): Promise<void> {
    await this.#writing.settle();
  }

  /** What was begun before is still being written. */
  get isWriting(): boolean {
    return this.#writing.isBusy;
  }

  /**
   * Between two passes. All is written as it was then, beside the next passes: they wait for the disk often enough.
   *
   * @param share of the shards, which have their turns one after the other
   */
  keepBeside(share: number): void {
    const count = Math.min(this.#detections.size, this.#due + share * this.#detections.size);
    this.#due = count % 1;
    const next = [...this.#detections].slice(0, Math.floor(count));
    // Behind all others until their next turn.
    for (const [shard, detection] of next) {
      this.#detections.delete(shard);
      this.#detections.set(shard, detection);
    }
    this.#writing.start(this.#keepAll(next));
  }

  async #keepAll(detections: readonly (readonly [number, Detection])[]): Promise<void> {
    for (const [, { detector, intake, unkept }] of detections) unkept.take(detector, intake);
    // First, because what a checkpoint has passed is not heard again.
    await this.#keepHeard();
    if (detections.length === 0) return;
    // What a checkpoint has passed is not evaluated again, so that all that it caused must be there to stay.
    if (!(await this.#alerts.confirm())) return;
    if (this.#losses !== this.#alerts.losses) throw new Error('alerts were lost since these shards were taken up');
    const kept = await Promise.all(
      detections.map(([shard, { unkept, token }]) =>
        this.#keep(
          [
            redisKeys.detect(shard),
            redisKeys.lease(shard),
            redisKeys.contacts(shard),
            redisKeys.ingestCounts(shard),
            redisKeys.sensors(shard),
            redisKeys.sensorProblems(shard),
          ],
          [token, unkept.write()],
        ),
      ),
    );
    // Another worker has the shard or got further: what it kept is the truth.
    for (const [index, [shard]] of detections.entries()) if (kept[index] === 0) this.#detections.delete(shard);
  }

  /** Association must know by then who is silent. */
  async #keepHeard(): Promise<void> {
    await Promise.all(
      [...this.#detections].map(async ([shard, { detector }]) => {
        const heard = detector.takeHeard();
        if (Object.keys(heard).length === 0) return;
        await this.#hear([redisKeys.presence(shard), redisKeys.presenceVersion(shard)], Object.entries(heard).flat());
      }),
    );
  }

  /** From the last checkpoints. First of all the worker before us is silenced, or it could speak after we have read. */
  async #takeOver(shards: readonly (readonly [number, number])[]): Promise<void> {
    await Promise.all(
      shards.flatMap(([lease, token]) => [
        this.#alerts.takeOver({ lease, token }),
        this.#triggers.takeOver({ lease, token }),
      ]),
    );
    const rules = await this.#registry.rules();
    const standing = await this.#alerts.readStanding();
    const [active, cancelled] = [this.#byShard(standing.active), this.#byShard(standing.cancelled)];
    await Promise.all(
      shards.map(async ([shard, token]) => {
        const checkpoint = parseDetectCheckpoint(await this.#redis.hgetall(redisKeys.detect(shard)));
        for (const field of checkpoint.unreadable ?? []) {
          this.#log.error({ shard, field }, 'a state cannot be read; its rule measures anew');
        }
        const { heard, unreadable } = new PresenceReader().read(await this.#redis.hgetall(redisKeys.presence(shard)));
        for (const field of unreadable) this.#log.error({ shard, field }, 'who was heard cannot be read');
        const detector = new ShardDetector(checkpoint, {
          active: active.get(shard) ?? new Set(),
          cancelled: cancelled.get(shard) ?? new Set(),
          emitsTriggers: (rule) => rules.emitsTriggers(rule),
          heard,
          sensors: parseSensorStates(await this.#redis.hgetall(redisKeys.sensors(shard))),
        });
        const intake = new ShardIntake(
          parseContacts(await this.#redis.hgetall(redisKeys.contacts(shard))),
          parseIngestCounts(await this.#redis.hgetall(redisKeys.ingestCounts(shard))),
        );
        this.#detections.set(shard, { detector, intake, unkept: new UnkeptChanges(), token });
      }),
    );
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
