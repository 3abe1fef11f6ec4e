import {
  QUORUM_CURSOR_FIELD,
  serialiseQuorumStates,
  parseQuorumCheckpoint,
} from '../../../contracts/redis/quorum-checkpoint.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { streamFieldValue } from '../../../contracts/redis/stream-fields.ts';
import { parseTriggerLogEntry, TRIGGER_FIELD } from '../../../contracts/redis/trigger.ts';
import type { ReadingLogPosition } from '../../../core/alerts/alert-state.ts';
import { QuorumEngine, type QuorumDecision } from '../../../core/detection/quorum/quorum-engine.ts';
import type { QuorumRule } from '../../../core/detection/rules/rule.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readStreams } from '../../../platform/redis/read-streams.ts';
import { defineLuaScript, type RedisScript } from '../../../platform/redis/script.ts';
import type { StreamEntry } from '../../../platform/redis/stream-reply.ts';
import type { AlertLog, TransitionRequest } from '../../../platform/redis/alert-log/alert-log.ts';
import { transitionCauseOf } from '../alerts/transition-cause.ts';
import type { DetectionRegistryCache } from '../detect/registry-cache.ts';
import { observeTransition, type WorkerMetrics } from '../metrics.ts';
import { TimeSlicer } from '../time-slicer.ts';
import { PresenceCache } from './presence-cache.ts';
import { WarnedZoneResolver } from './warned-zone-resolver.ts';

const READ_COUNT = 256;
const LEASE = 'triggers';
/** Interval at which quorums are advanced in time and their state is checkpointed. */
const TICK_INTERVAL_MS = 1000;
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
/**
 * Offset of the cause index of timer-driven transitions, so that they sort after all transitions of the current
 * trigger.
 */
const TIMER_CAUSE_OFFSET = 1_000_000;

export interface TriggerAssociationOptions {
  /** Dedicated connection: a blocking read would stall other commands. */
  readonly reader: Redis;
  readonly redis: Redis;
  readonly shardCount: number;
  readonly registry: DetectionRegistryCache;
  readonly alerts: AlertLog;
  readonly metrics: WorkerMetrics;
  readonly log: Logger;
}

interface AssociationState {
  readonly token: number;
  readonly quorums: QuorumEngine;
  position: string;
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
  readonly #options: TriggerAssociationOptions;
  readonly #saveCheckpoint: RedisScript;
  readonly #presence: PresenceCache;
  readonly #zoneWarner: WarnedZoneResolver;
  #association: AssociationState | undefined;
  #presenceDueMs = 0;
  #advanceDueMs = 0;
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
    this.#zoneWarner = new WarnedZoneResolver(options.redis, options.registry, options.log);
  }

  /** Seconds since the stream was last read to its end; undefined if this worker does not hold the lease. */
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
      const { reader, registry } = this.#options;
      const readAtMs = performance.now();
      const streams = await readStreams(
        { reader, count: READ_COUNT, field: TRIGGER_FIELD },
        new Map([[redisKeys.triggers, association.position]]),
      );
      const entries = streams.get(redisKeys.triggers) ?? [];
      const { quorums: rules } = await registry.rules();
      if (rules.some(({ wave }) => wave !== undefined)) void this.#zoneWarner.refresh();
      if (entries.length > 0 || association.quorums.isBusy) await this.#refreshPresence(association);
      // Locating an origin is slow, and detection shares this thread.
      const slicer = new TimeSlicer();
      for (const entry of entries) {
        await slicer.next();
        if (stop?.aborted === true) return;
        await this.#processEntry(association, rules, entry);
      }
      // Advance time only when caught up: unread entries may be triggers of stations that appear quiet.
      if (entries.length < READ_COUNT) {
        this.#caughtUpAtMs = readAtMs;
        await this.#advance(association, rules);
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
    if (association === undefined) return;
    const { alerts, redis } = this.#options;
    if (!(await alerts.confirm())) return;
    if (association.losses !== alerts.losses)
      throw new Error('alerts were lost since the association state was loaded');
    const { token, position, quorums } = association;
    const saved = await this.#saveCheckpoint(
      [redisKeys.associate, redisKeys.lease(LEASE)],
      [token, QUORUM_CURSOR_FIELD, position, ...Object.entries(serialiseQuorumStates(quorums.takeChanged())).flat()],
    );
    this.#checkpointDueMs = performance.now() + TICK_INTERVAL_MS;
    if (saved === 0) {
      this.#association = undefined;
      return;
    }
    const { entryMs } = transitionCauseOf(position, 0);
    await redis.xtrim(redisKeys.triggers, 'MINID', '~', Math.max(0, entryMs - TRIGGER_RETENTION_MS));
  }

  async #loadState(token: number): Promise<AssociationState> {
    const { alerts, log, redis } = this.#options;
    const known = this.#association;
    if (known?.token === token && known.losses === alerts.losses) return known;
    // Fence the previous owner first, or it could still publish after the checkpoint has been read.
    await alerts.takeOver({ lease: LEASE, token });
    const { position, states, unreadable } = parseQuorumCheckpoint(await redis.hgetall(redisKeys.associate));
    for (const rule of unreadable) log.error({ rule }, 'the state of this quorum rule cannot be parsed; resetting it');
    this.#presenceDueMs = 0;
    this.#caughtUpAtMs = performance.now();
    const quorums = new QuorumEngine(states);
    await this.#restoreMotion(quorums, position);
    this.#association = { token, quorums, position, losses: alerts.losses, isSettled: false };
    return this.#association;
  }

  /** Without the reports just before the checkpoint, a replay would raise a strong-motion alert again under another subject. */
  async #restoreMotion(quorums: QuorumEngine, position: string): Promise<void> {
    const { redis, registry } = this.#options;
    const sinceMs = Math.max(0, transitionCauseOf(position, 0).entryMs - RESTORE_MS);
    const entries = await redis.xrange(redisKeys.triggers, String(sinceMs), position);
    const rules = entries.length === 0 ? [] : (await registry.rules()).quorums;
    for (const [id, fields] of entries) {
      const logged = parseTriggerLogEntry(id, streamFieldValue(fields, TRIGGER_FIELD) ?? '');
      if (logged !== undefined) quorums.restoreMotion(rules, logged.news, Date.now() * 1000);
    }
  }

  async #refreshPresence({ quorums }: AssociationState): Promise<void> {
    const startedMs = performance.now();
    if (startedMs < this.#presenceDueMs) return;
    quorums.setPresence(await this.#presence.read(Date.now() * 1000), this.#presence.isMoved);
    const tookMs = performance.now() - startedMs;
    this.#presenceDueMs = startedMs + Math.max(PRESENCE_INTERVAL_MS, tookMs / (1 - TRIGGERS_SHARE));
  }

  async #processEntry(
    association: AssociationState,
    rules: readonly QuorumRule[],
    { id, value }: StreamEntry,
  ): Promise<void> {
    const logged = parseTriggerLogEntry(id, value ?? '');
    if (logged === undefined) this.#options.log.error({ entry: id }, 'a trigger cannot be parsed; skipping it');
    else {
      const decisions = association.quorums.apply(rules, logged.news, Date.now() * 1000);
      await this.#publish(association, decisions, (index) => transitionCauseOf(id, index), logged.receivedUs);
    }
    association.position = id;
  }

  async #advance(association: AssociationState, rules: readonly QuorumRule[]): Promise<void> {
    if (performance.now() < this.#advanceDueMs) return;
    this.#advanceDueMs = performance.now() + TICK_INTERVAL_MS;
    const causeOf = (index: number): ReadingLogPosition =>
      transitionCauseOf(association.position, TIMER_CAUSE_OFFSET + index);
    if (!association.isSettled) await this.#cancelOrphans(association, rules);
    await this.#publish(association, association.quorums.advance(rules, Date.now() * 1000), causeOf, undefined);
  }

  /**
   * Cancels active alerts that are in no checkpoint: a worker published them and died, and the replay decided
   * differently.
   */
  async #cancelOrphans(association: AssociationState, rules: readonly QuorumRule[]): Promise<void> {
    const { alerts, metrics } = this.#options;
    // Use the current time as the cause: the trigger that raised the alert may be lost, along with the stream position.
    const cause = { entryMs: Date.now(), entrySeq: 0, index: TIMER_CAUSE_OFFSET };
    const known = association.quorums.active;
    for (const alert of await alerts.readActive()) {
      const rule = rules.find(({ id }) => alert.startsWith(`${id}|`));
      if (rule === undefined || known.has(alert)) continue;
      const subject = alert.slice(rule.id.length + 1);
      const fence = { lease: LEASE, token: association.token } as const;
      const transition = await alerts.append({ cause, transition: cancellationOf(rule, subject) }, fence);
      if (transition !== undefined) observeTransition(metrics, transition, undefined);
    }
    association.isSettled = true;
  }

  async #publish(
    { token }: AssociationState,
    decisions: readonly QuorumDecision[],
    causeOf: (index: number) => ReadingLogPosition,
    receivedUs: number | undefined,
  ): Promise<void> {
    for (const [index, decision] of decisions.entries()) {
      const evidence = await this.#zoneWarner.addWarnedZones(decision.transition.evidence);
      const request = { cause: causeOf(index), transition: { ...toAlertTransition(decision), evidence } };
      const transition = await this.#options.alerts.append(request, { lease: LEASE, token });
      if (transition !== undefined) observeTransition(this.#options.metrics, transition, receivedUs);
    }
  }
}

function toAlertTransition({ rule, transition }: QuorumDecision): TransitionRequest['transition'] {
  const { kind, subject, severity, status, atUs, position, zones, evidence } = transition;
  return {
    rule: rule.id,
    rule_kind: rule.kind,
    subject,
    kind,
    severity,
    status,
    headline: rule.headline,
    at_us: atUs,
    actor: 'detection',
    position: { lat: position.lat, lon: position.lon },
    zones: [...zones],
    evidence,
  };
}

function cancellationOf(rule: QuorumRule, subject: string): TransitionRequest['transition'] {
  return {
    rule: rule.id,
    rule_kind: rule.kind,
    subject,
    kind: 'cancelled',
    severity: rule.severity,
    status: rule.status,
    headline: rule.headline,
    at_us: Date.now() * 1000,
    actor: 'detection',
    position: null,
    zones: [],
    evidence: { rule_version: rule.version, limit: rule.k, readings: [] },
  };
}
