import { parseLatestAlertRecord } from '../../../contracts/alerts/alert-record.ts';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import {
  QUORUM_CURSOR_FIELD,
  serialiseQuorumStates,
  parseQuorumCheckpoint,
} from '../../../contracts/redis/quorum-checkpoint.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { streamFieldValue } from '../../../contracts/redis/stream-fields.ts';
import { parseTriggerLogEntry, TRIGGER_FIELD } from '../../../contracts/redis/trigger.ts';
import { BacklogAssociator } from '../../../core/detection/quorum/backlog-associator.ts';
import { QuorumEngine } from '../../../core/detection/quorum/quorum-engine.ts';
import { MAX_LIVE_DELAY_US } from '../../../core/detection/quorum/quorum-timeline.ts';
import type { QuorumRule } from '../../../core/detection/rules/rule.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readStreams } from '../../../platform/redis/read-streams.ts';
import { defineLuaScript, type RedisScript } from '../../../platform/redis/script.ts';
import type { StreamEntry } from '../../../platform/redis/stream-reply.ts';
import type { LeaseFence } from '../../../platform/redis/alert-log/alert-log.ts';
import { transitionCauseOf } from '../alerts/transition-cause.ts';
import { DetectionProgress } from './detection-progress.ts';
import { PresenceCache } from './presence-cache.ts';
import { QuorumPublisher, type QuorumPublisherOptions } from './quorum-publisher.ts';

const READ_COUNT = 256;
const LEASE = 'triggers';
const CHECKPOINT_INTERVAL_MS = 1000;
/** Interval at which device presence is reloaded while triggers are being processed. */
const PRESENCE_INTERVAL_MS = 250;
/**
 * If reloading presence is slow (many devices), it is done less often, so that triggers get at least this share of the
 * time.
 */
const TRIGGERS_SHARE = 0.75;
/** Retention of consumed entries, for debugging. Each moving station adds one a second. */
const TRIGGER_RETENTION_MS = 600_000;
/**
 * How much of the stream before the checkpoint is reread to restore motion. Each moving station reports several times
 * within it.
 */
const RESTORE_MS = 5000;
/** Time per pass for held triggers, after which live ones are read again. */
const RELEASE_BUDGET_MS = 50;

export interface TriggerAssociationOptions extends QuorumPublisherOptions {
  /** Dedicated connection: a blocking read would stall other commands. */
  readonly reader: Redis;
  readonly shardCount: number;
  /** Maximum wait for a trigger while there is no quorum rule. */
  readonly idleBlockMs?: number;
}

interface AssociationState {
  readonly fence: LeaseFence;
  readonly quorums: QuorumEngine;
  readonly associator: BacklogAssociator;
  readonly progress: DetectionProgress;
  position: string;
  /** The position in the last checkpoint that this worker wrote. */
  savedPosition?: string;
  /** Whether the last pass left held triggers that could have been applied. */
  hasWork: boolean;
  /** Value of `AlertLog.losses` when this state was loaded. */
  readonly losses: number;
  /** Whether active alerts without a restored state have been cancelled. */
  isSettled: boolean;
}

/**
 * Reads the trigger stream and raises the alerts on which several devices agree. Only the worker that holds the lease
 * runs it.
 */
export class TriggerAssociationLoop {
  /** While this is set, the estimates of known earthquakes are refined less often. */
  isLagging = false;
  readonly publisher: QuorumPublisher;
  readonly #options: TriggerAssociationOptions;
  readonly #saveCheckpoint: RedisScript;
  readonly #presence: PresenceCache;
  #association: AssociationState | undefined;
  #presenceDueMs = 0;
  #checkpointDueMs = 0;
  /** Monotonic time at which the trigger stream was last read to its end. */
  #caughtUpAtMs = 0;

  constructor(options: TriggerAssociationOptions) {
    this.#options = options;
    this.#saveCheckpoint = defineLuaScript(
      options.redis,
      'ttKeepCheckpoint',
      '../detect/checkpoint.lua',
      import.meta.url,
    );
    this.#presence = new PresenceCache(options.redis, options.shardCount);
    this.publisher = new QuorumPublisher(options, this.#presence);
  }

  /** Seconds since the stream was last read to its end; undefined while no state is loaded. */
  get lagSeconds(): number | undefined {
    return this.#association === undefined ? undefined : (performance.now() - this.#caughtUpAtMs) / 1000;
  }

  /**
   * Reads and processes one batch of triggers.
   *
   * @param token fencing token of this worker's lease
   * @param stop leaves unprocessed triggers to the next pass
   */
  async pass(token: number, stop?: AbortSignal): Promise<void> {
    try {
      const association = await this.#loadState(token);
      const { associator, quorums, fence } = association;
      // Progress is read first, so that the stream has every trigger that it covers.
      const hasRules = (await this.#options.registry.rules()).quorums.length > 0;
      const completeUs = hasRules ? await association.progress.completeUs() : Infinity;
      const [readAtMs, readAtUs] = [performance.now(), Date.now() * 1000];
      const isIdle = !hasRules && association.isSettled && association.position === association.savedPosition;
      const entries = await this.#read(association, isIdle ? this.#options.idleBlockMs : undefined, stop);
      const { quorums: rules } = await this.#options.registry.rules();
      associator.setLagging(this.isLagging);
      if (rules.some(({ wave }) => wave !== undefined)) void this.publisher.zones.refresh();
      if (entries.length > 0 || quorums.isBusy || associator.isCatchingUp) await this.#refreshPresence(association);
      await this.publisher.publish(fence, associator.followClock(rules, Date.now() * 1000), association.position);
      if (!(await this.#processEntries(association, rules, entries, completeUs === Infinity, stop))) return;
      // Advance time only when caught up: unread entries may be triggers of stations that appear quiet. After a pause
      // of this process, the progress is outdated too.
      const isRead = entries.length < READ_COUNT && performance.now() - readAtMs < MAX_LIVE_DELAY_US / 1000;
      // The long wait of an idle read is not lag.
      if (isRead) this.#caughtUpAtMs = isIdle ? performance.now() : readAtMs;
      await this.#advance(association, rules, isRead ? completeUs : -Infinity, readAtUs);
      await this.publisher.publish(fence, associator.publishDeferred(rules, Date.now() * 1000), association.position);
      await this.publisher.publishPast(associator.takePast());
      if (!association.isSettled && isRead && !associator.isCatchingUp && associator.unclaimed.giveUp(quorums, rules)) {
        await this.publisher.cancelOrphans(fence, rules, quorums.active, association.position);
        association.isSettled = true;
      }
      if (performance.now() >= this.#checkpointDueMs) await this.checkpoint();
    } catch (error) {
      // The in-memory state may be ahead of what was published, so reload it from the checkpoint.
      this.#association = undefined;
      throw error;
    }
  }

  /** Must not be called during a pass. */
  async checkpoint(): Promise<void> {
    const association = this.#association;
    if (association === undefined || association.associator.isCatchingUp) return;
    const { alerts, redis } = this.#options;
    await this.publisher.publishPast(association.associator.takePast());
    if (!(await alerts.confirm())) return;
    if (association.losses !== alerts.losses)
      throw new Error('alerts were lost since the association state was loaded');
    const { fence, position, quorums } = association;
    const changed = Object.entries(serialiseQuorumStates(quorums.takeChanged())).flat();
    this.#checkpointDueMs = performance.now() + CHECKPOINT_INTERVAL_MS;
    if (position === association.savedPosition && changed.length === 0) return;
    association.savedPosition = position;
    const saved = await this.#saveCheckpoint(
      [redisKeys.associate, redisKeys.lease(LEASE)],
      [fence.token, QUORUM_CURSOR_FIELD, position, ...changed],
    );
    if (saved === 0) {
      this.#association = undefined;
      return;
    }
    const { entryMs } = transitionCauseOf(position, 0);
    await redis.xtrim(redisKeys.triggers, 'MINID', '~', Math.max(0, entryMs - TRIGGER_RETENTION_MS));
  }

  async #loadState(token: number): Promise<AssociationState> {
    const { alerts, log, redis, shardCount } = this.#options;
    const known = this.#association;
    if (known?.fence.token === token && known.losses === alerts.losses) return known;
    // Fence the previous owner first, or it could still publish after the checkpoint has been read.
    const fence = { lease: LEASE, token } as const;
    await alerts.takeOver(fence);
    const { position, states, unreadable } = parseQuorumCheckpoint(await redis.hgetall(redisKeys.associate));
    for (const rule of unreadable) log.error({ rule }, 'the state of this quorum rule cannot be parsed; resetting it');
    this.#presenceDueMs = 0;
    this.#caughtUpAtMs = performance.now();
    const quorums = new QuorumEngine(states);
    await this.#restoreMotion(quorums, position);
    const { active, cancelled } = await alerts.readStatuses();
    const published = [...active, ...cancelled];
    const unknown = await this.#readUnknown(published, quorums.active);
    this.#association = {
      fence,
      quorums,
      associator: new BacklogAssociator(quorums, entryTimeUs(position), published, unknown),
      progress: new DetectionProgress(redis, shardCount),
      position,
      hasWork: false,
      losses: alerts.losses,
      isSettled: false,
    };
    return this.#association;
  }

  /** The latest transitions of the quorum alerts that the checkpoint lacks, in the order of their events. */
  async #readUnknown(published: readonly string[], known: ReadonlySet<string>): Promise<readonly Transition[]> {
    const { redis, registry } = this.#options;
    const { quorums: rules } = await registry.rules();
    const fields = published.filter((key) => !known.has(key) && rules.some(({ id }) => key.startsWith(`${id}|`)));
    const records = fields.length === 0 ? [] : await redis.hmget(redisKeys.alertRecords, ...fields);
    return records
      .flatMap((json) => parseLatestAlertRecord(json ?? '')?.transition ?? [])
      .sort((a, b) => a.at_us - b.at_us);
  }

  /** Without the reports just before the checkpoint, a replay would raise a strong-motion alert again under another subject. */
  async #restoreMotion(quorums: QuorumEngine, position: string): Promise<void> {
    const { redis, registry } = this.#options;
    const sinceMs = Math.max(0, transitionCauseOf(position, 0).entryMs - RESTORE_MS);
    const entries = await redis.xrange(redisKeys.triggers, String(sinceMs), position);
    const rules = entries.length === 0 ? [] : (await registry.rules()).quorums;
    for (const [id, fields] of entries) {
      const logged = parseTriggerLogEntry(id, streamFieldValue(fields, TRIGGER_FIELD) ?? '');
      if (logged !== undefined) quorums.restoreMotion(rules, logged.news, logged.receivedUs);
    }
  }

  async #read(
    { position, hasWork }: AssociationState,
    blockMs?: number,
    stop?: AbortSignal,
  ): Promise<readonly StreamEntry[]> {
    const { reader } = this.#options;
    if (hasWork) {
      const entries = await reader.xrange(redisKeys.triggers, `(${position}`, '+', 'COUNT', READ_COUNT);
      return entries.map(([id, fields]) => ({ id, fields, value: streamFieldValue(fields, TRIGGER_FIELD) }));
    }
    const from = new Map([[redisKeys.triggers, position]]);
    return (
      (await readStreams({ reader, count: READ_COUNT, field: TRIGGER_FIELD, blockMs, stop }, from)).get(
        redisKeys.triggers,
      ) ?? []
    );
  }

  async #refreshPresence({ associator }: AssociationState): Promise<void> {
    const startedMs = performance.now();
    if (startedMs < this.#presenceDueMs) return;
    associator.setPresence(await this.#presence.read(Date.now() * 1000), this.#presence.isMoved);
    const tookMs = performance.now() - startedMs;
    this.#presenceDueMs = startedMs + Math.max(PRESENCE_INTERVAL_MS, tookMs / (1 - TRIGGERS_SHARE));
  }

  /**
   * Applies a batch in the order of arrival at ingest. In stream order, a shard that is evaluated first would be weighed
   * against the silence of stations whose triggers follow. Returns false if it was stopped.
   *
   * @param isCurrent whether detection has no backlog in any shard
   */
  async #processEntries(
    association: AssociationState,
    rules: readonly QuorumRule[],
    entries: readonly StreamEntry[],
    isCurrent: boolean,
    stop?: AbortSignal,
  ): Promise<boolean> {
    const batch = entries.map(parseEntry).sort((a, b) => a.receivedUs - b.receivedUs);
    let reached = 0;
    for (const [done, { id, index, message, receivedUs, delayUs }] of batch.entries()) {
      // A checkpoint needs a position before which every entry is applied, and after which none is.
      if (stop?.aborted === true && reached === done) return false;
      reached = Math.max(reached, index + 1);
      // The alert log accepts only ascending causes.
      const position = entries[done]?.id ?? id;
      if (message === undefined) this.#options.log.error({ entry: id }, 'a trigger cannot be parsed; skipping it');
      else {
        const isInOrder = isCurrent && delayUs <= MAX_LIVE_DELAY_US;
        const decisions = association.associator.receive(rules, { message, receivedUs }, isInOrder, Date.now() * 1000);
        await this.publisher.publish(association.fence, decisions, position, receivedUs);
      }
      association.position = position;
    }
    return true;
  }

  /**
   * Applies the held triggers and the passage of time up to `completeUs`.
   *
   * @param readAtUs when the stream was read. Time stops there, however long the pass took: later triggers are unread.
   */
  async #advance(
    association: AssociationState,
    rules: readonly QuorumRule[],
    completeUs: number,
    readAtUs: number,
  ): Promise<void> {
    const { associator, fence, position } = association;
    const endMs = performance.now() + RELEASE_BUDGET_MS;
    do {
      const decisions = associator.applyNext(rules, completeUs, Date.now() * 1000);
      association.hasWork = decisions !== undefined;
      if (decisions === undefined) break;
      await this.publisher.publish(fence, decisions, position);
    } while (performance.now() < endMs || associator.isUrgent);
    const nowUs = Math.min(readAtUs, Date.now() * 1000);
    await this.publisher.publish(fence, associator.advance(rules, completeUs, nowUs), position);
  }
}

const entryTimeUs = (id: string): number => transitionCauseOf(id, 0).entryMs * 1000;

function parseEntry({ id, value }: StreamEntry, index: number) {
  const logged = parseTriggerLogEntry(id, value ?? '');
  // Ids stay ahead after the clock was set back.
  const entryUs = Math.min(entryTimeUs(id), Date.now() * 1000);
  // A timer-driven trigger is dated by its device's clock, which may be ahead.
  const receivedUs = Math.min(logged?.receivedUs ?? entryUs, entryUs);
  return { id, index, message: logged?.news, receivedUs, delayUs: entryUs - receivedUs };
}
