import {
  hasAlertEnded,
  serialiseNextAlertRecord,
  parseLatestAlertRecord,
  type LatestAlertRecord,
} from '../../../contracts/alerts/alert-record.ts';
import { serialiseAlertState, parseAlertState } from '../../../contracts/redis/alert-state.ts';
import type { TransitionAuditContext, Transition } from '../../../contracts/alerts/alert-transition.ts';
import { redisChannels, redisKeys, type FencingScope } from '../../../contracts/redis/redis-keys.ts';
import {
  decideOperatorTransition,
  eventTimeUsOf,
  type AlertState,
  type ReadingLogPosition,
  type NextTransition,
} from '../../../core/alerts/alert-state.ts';
import type { EndReason } from '../../../core/alerts/alert.ts';
import { acknowledgementFields, type PausedAlert } from '../../../core/alerts/continuation.ts';
import { decideDetectedTransition, type DetectedTransition } from '../../../core/alerts/decide-detected.ts';
import { answerRecurrence } from '../../../core/alerts/decide-recurrence.ts';
import { recordedStartOf } from '../../../core/alerts/incident.ts';
import { RedisCallBatcher } from '../call-batcher.ts';
import { databaseScopedChannel } from '../scoped-channel.ts';
import { defineLuaScript, type RedisScript } from '../script.ts';
import type { Redis } from '../open-redis.ts';
import { DurabilityWaiter, type DurabilityRequirement } from '../durability-waiter.ts';
import { evictOldest } from '../../../core/memory/evict-oldest.ts';

/** A transition requested by a rule. The log assigns the alert id and version. */
export interface TransitionRequest extends DetectedTransition<Omit<Transition, 'alert_id' | 'version' | 'decided_us'>> {
  /** Redis refuses the transition after this time by its own clock, in Unix milliseconds. */
  readonly deadlineMs?: number | undefined;
}

/** A lease and its fencing token, which authorise writes. */
export interface LeaseFence {
  readonly lease: FencingScope;
  readonly token: number;
}

/** Another worker has since acquired the lease. */
export class StaleFencingTokenError extends Error {
  constructor({ lease }: LeaseFence) {
    super(`another worker has the lease ${lease}`);
  }
}

export interface DurabilityOptions {
  /** Dedicated connection: WAIT would stall other commands. */
  readonly redis: Redis;
  readonly wait: DurabilityRequirement;
  /**
   * Also waits before each append. A master that is cut off takes writes for a few more seconds. An alert from them would
   * be sent, lost, and raised again by the new master under another id.
   */
  readonly waitsFirst?: boolean;
}

export interface AlertSetsByStatus {
  readonly active: ReadonlySet<string>;
  readonly cancelled: ReadonlySet<string>;
  /** The last cause of each alert that is not active. */
  readonly ends: ReadonlyMap<string, ReadingLogPosition>;
}

export interface OperatorAction {
  /** The alert's hash field, `<rule>|<subject>`. */
  readonly field: string;
  readonly alertId: string;
  /** `updated` acknowledges the alert or releases its acknowledgement. */
  readonly kind: 'updated' | 'cancelled';
  readonly name: string;
  readonly note?: string | undefined;
  /** For `cancelled`. Defaults to `false_alarm`. */
  readonly endReason?: EndReason | undefined;
  /** For `updated`: when the acknowledgement expires, in Unix microseconds, or `released` to withdraw it. */
  readonly until?: number | 'released' | undefined;
  /** Request context for the audit log. */
  readonly asked?: TransitionAuditContext | undefined;
}

export type AlertPlacement = Pick<Transition, 'zones' | 'position' | 'evidence'>;

type Decide = (
  state: AlertState | undefined,
  record: LatestAlertRecord | undefined,
  nowUs: number,
) => { readonly next: NextTransition; readonly transition: TransitionRequest['transition'] } | undefined;

/** An alert's raw values in Redis; empty strings if absent. */
interface StoredAlert {
  readonly state: string;
  readonly record: string;
}

type WriteOptions = Pick<OperatorAction, 'asked'> &
  Pick<TransitionRequest, 'deadlineMs'> & { readonly guess?: StoredAlert };

const NEVER_RAISED: StoredAlert = { state: '', record: '' };
/** Cache size; an entry takes about 1 kB. */
const MAX_CACHED_ALERTS = 10_000;
/** Compare-and-set retries. Workers conflict only during a shard handover, and one of them wins each round. */
const MAX_ATTEMPTS = 5;
const SCAN_COUNT = 1000;

/** The stream of alert transitions. Each one is appended, saved as state and published atomically. */
export class AlertLog {
  readonly #redis: Redis;
  readonly #append: RedisScript;
  readonly #raiseFence: RedisScript;
  readonly #confirm: RedisScript;
  readonly #durability: DurabilityWaiter | undefined;
  readonly #recurrenceWindowS: number | undefined;
  /** Concurrent appends share one wait: WAIT blocks its connection, so each would add a replica's fsync. */
  readonly #replicaProbe: RedisCallBatcher<undefined, undefined> | undefined;
  #confirming: Promise<boolean> | undefined;
  /** Cursor of this process's last appended transition, until it is confirmed or found lost. */
  #cursor: string | undefined;
  #losses = 0;
  /** Each alert's state as this process last wrote it, oldest first. Usually still current, which saves a read. */
  readonly #cache = new Map<string, StoredAlert>();

  /** @param durability replication and fsync to wait for before a transition's cause may be checkpointed */
  constructor(redis: Redis, durability?: DurabilityOptions, recurrenceWindowS?: number) {
    this.#recurrenceWindowS = recurrenceWindowS;
    this.#redis = redis;
    const waiter = durability && new DurabilityWaiter(durability.redis, durability.wait);
    this.#durability = waiter;
    if (waiter !== undefined && durability?.waitsFirst === true) {
      this.#replicaProbe = new RedisCallBatcher({
        redis,
        maxBatch: Infinity,
        run: (appends) => waiter.wait(redisKeys.alertReplicaProbe, true).then(() => appends),
      });
    }
    this.#confirm = defineLuaScript(
      durability?.redis ?? redis,
      'ttConfirmTransition',
      'confirm-transition.lua',
      import.meta.url,
    );
    this.#append = defineLuaScript(redis, 'ttAppendTransition', 'append-transition.lua', import.meta.url);
    this.#raiseFence = defineLuaScript(redis, 'ttRaiseFence', '../raise-fence.lua', import.meta.url);
  }

  /**
   * How often the stream has lost this process's transitions. A loss invalidates all evaluation since the last
   * checkpoint.
   */
  get losses(): number {
    return this.#losses;
  }

  /** Returns whether every appended transition is durable. Rejects if the stream was rolled back or Redis fails. */
  async confirm(): Promise<boolean> {
    // Wait for a running confirmation first: it may not cover the latest transition.
    if (this.#confirming !== undefined && !(await this.#confirming)) return false;
    if (this.#cursor === undefined) return true;
    this.#confirming ??= this.#confirmUpTo(this.#cursor).finally(() => (this.#confirming = undefined));
    return await this.#confirming;
  }

  /** Returns the active alerts, as `<rule>|<subject>`. */
  async readActive(): Promise<ReadonlySet<string>> {
    return (await this.readStatuses()).active;
  }

  /** Returns the active and the cancelled alerts, as `<rule>|<subject>`. */
  async readStatuses(): Promise<AlertSetsByStatus> {
    const active = new Set<string>();
    const cancelled = new Set<string>();
    const ends = new Map<string, ReadingLogPosition>();
    let cursor = '0';
    do {
      const [next, flat] = await this.#redis.hscan(redisKeys.alertState, cursor, 'COUNT', SCAN_COUNT);
      for (let i = 0; i + 1 < flat.length; i += 2) {
        const [field, json] = [flat[i] ?? '', flat[i + 1] ?? ''];
        const state = parseAlertState(json);
        if (state.active) active.add(field);
        else active.delete(field);
        if (!state.active) ends.set(field, state.cause);
        if (state.cancelled === true) cancelled.add(field);
        else cancelled.delete(field);
      }
      cursor = next;
    } while (cursor !== '0');
    return { active, cancelled, ends };
  }

  /** Returns the latest alert of `<rule>|<subject>` if maintenance cancelled it. */
  async readPaused(field: string): Promise<PausedAlert | undefined> {
    const { state } = await this.#read(field);
    return state === '' ? undefined : parseAlertState(state).paused;
  }

  /** Fences out older tokens. Rejects with a StaleFencingTokenError if a newer token has already taken over. */
  async takeOver(fence: LeaseFence): Promise<void> {
    const raised = await this.#raiseFence([redisKeys.alertFence], [fence.lease, fence.token]);
    if (raised !== 1) throw new StaleFencingTokenError(fence);
  }

  /**
   * Returns the published transition, or undefined if it does not apply to the alert's current state. Rejects with a
   * StaleFencingTokenError if a newer token has taken over.
   */
  async append(request: TransitionRequest, fence: LeaseFence): Promise<Transition | undefined> {
    const { transition: given, deadlineMs } = request;
    const field = `${given.rule}|${given.subject}`;
    const isTakeover = given.kind === 'raised' && given.evidence.replaces !== undefined;
    const replaced = isTakeover ? await this.#readReplaced(given) : undefined;
    const decide: Decide = (state, record, nowUs) =>
      decideDetectedTransition(
        request,
        { state, previous: record?.transition, replaced },
        nowUs,
        this.#recurrenceWindowS,
      );
    return await this.#write(field, fence, decide, { guess: this.#cache.get(field) ?? NEVER_RAISED, deadlineMs });
  }

  /**
   * Appends an operator's action on an active alert; returns undefined if the alert has ended. A cancelled alert is
   * raised again only if its severity increases, or after its condition clears and recurs.
   */
  async appendByOperator(action: OperatorAction): Promise<Transition | undefined> {
    const { field, alertId, kind, name, note, until, asked, endReason = 'false_alarm' } = action;
    const decide: Decide = (state, record, nowUs) => {
      const next = state?.alertId === alertId ? decideOperatorTransition(state, kind) : undefined;
      if (next === undefined || record === undefined) return undefined;
      const { note: _before, acknowledged_by: by, acknowledged_until_us: byUntil, ...last } = record.transition;
      const newAcknowledgement = until === 'released' ? {} : acknowledgementFields(name, until);
      const transition = {
        ...last,
        kind,
        incident: last.incident ?? alertId,
        ...(kind === 'cancelled' && { end_reason: endReason }),
        actor: `operator:${name}`,
        at_us: nowUs,
        ...(kind === 'cancelled' ? acknowledgementFields(by, byUntil) : newAcknowledgement),
        ...(note !== undefined && { note }),
      };
      if (kind === 'updated') {
        const answered = answerRecurrence(state?.recurrence, transition, action, nowUs);
        return {
          next: { ...next, state: { ...next.state, recurrence: answered.state } },
          transition: answered.transition,
        };
      }
      // The state outlives the record, which is pruned an hour after the cancellation.
      const cancelled = { cancelledSeverity: last.severity, cancelledStart: recordedStartOf(last.evidence) };
      return { next: { ...next, state: { ...next.state, ...cancelled } }, transition };
    };
    return await this.#write(field, { lease: 'operator', token: 0 }, decide, { asked });
  }

  /**
   * Records an operator's answer between two crossings, in the state and the record. No transition is appended, because
   * the alert has ended. Returns the record's transition, or undefined if the recurrence has settled or moved on.
   */
  async answerBetweenCrossings(action: OperatorAction): Promise<Transition | undefined> {
    const before = await this.#read(action.field);
    const record = parseLatestAlertRecord(before.record);
    const nowUs = Date.now() * 1000;
    if (before.state === '' || record?.transition.alert_id !== action.alertId) return undefined;
    const state = parseAlertState(before.state);
    if (state.active || nowUs > (record.transition.settles_us ?? 0)) return undefined;
    const { state: recurrence, transition } = answerRecurrence(state.recurrence, record.transition, action, nowUs);
    const after = [serialiseAlertState({ ...state, recurrence }), JSON.stringify({ ...record, transition })];
    const replace = defineLuaScript(this.#redis, 'ttReplaceAlert', 'replace-alert.lua', import.meta.url);
    const replaced = await replace(
      [redisKeys.alertState, redisKeys.alertRecords],
      [action.field, before.state, ...after],
    );
    return replaced === 1 ? transition : undefined;
  }

  /** Repeats an active alert with new zones or a new position. Does nothing if the alert has changed since `seen`. */
  async relocate(seen: Transition, placement: AlertPlacement): Promise<void> {
    const decide: Decide = (state) => {
      const isCurrent = state?.alertId === seen.alert_id && state.version === seen.version;
      const next = isCurrent ? decideOperatorTransition(state, 'updated') : undefined;
      const { note: _note, ...last } = seen;
      return next && { next, transition: { ...last, ...placement, kind: 'updated', actor: 'detection' } };
    };
    await this.#write(`${seen.rule}|${seen.subject}`, { lease: 'operator', token: 0 }, decide, {});
  }

  /**
   * Writes a transition by compare-and-set.
   * @param guess the alert's probable state, which saves a read that would also wait for fsync. If it is wrong, the
   * script returns the actual state
   */
  async #write(
    field: string,
    fence: LeaseFence,
    decide: Decide,
    { guess, asked, deadlineMs }: WriteOptions,
  ): Promise<Transition | undefined> {
    let isGuess = guess !== undefined;
    let before = guess ?? (await this.#read(field));
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
      const record = parseLatestAlertRecord(before.record);
      const state = before.state === '' ? undefined : parseAlertState(before.state);
      const nowUs = Date.now() * 1000;
      const decided = decide(state, record, nowUs);
      if (decided === undefined) {
        if (!isGuess) return undefined;
        isGuess = false;
        before = await this.#read(field);
        continue;
      }
      if (this.#replicaProbe !== undefined) await this.#replicaProbe.run(0, undefined);
      const { next, transition } = decided;
      const complete: Transition = {
        ...transition,
        alert_id: next.alertId,
        version: next.version,
        at_us: transition.rule_kind === 'quorum' ? transition.at_us : eventTimeUsOf(next, transition.at_us),
        decided_us: nowUs,
      };
      const after = { state: serialiseAlertState(next.state), record: serialiseNextAlertRecord(record, complete) };
      const reply = await this.#append(
        [redisKeys.alerts, redisKeys.alertState, redisKeys.alertFence, redisKeys.alertRecords],
        [
          field,
          before.state,
          after.state,
          JSON.stringify(complete),
          databaseScopedChannel(this.#redis, redisChannels.alerts),
          fence.lease,
          fence.token,
          after.record,
          asked === undefined ? '' : JSON.stringify(asked),
          deadlineMs ?? '',
        ],
      );
      const [outcome, ...details] = Array.isArray(reply) ? reply.map(String) : [];
      if (outcome === 'fenced') throw new StaleFencingTokenError(fence);
      if (outcome === 'appended') {
        this.#cursor = details[0];
        this.#updateCache(field, after);
        return complete;
      }
      isGuess = false;
      before = { state: details[0] ?? '', record: details[1] ?? '' };
    }
    throw new Error(`the alert ${field} kept changing under ${MAX_ATTEMPTS} attempts`);
  }

  async #read(field: string): Promise<StoredAlert> {
    const [state, record] = await Promise.all([
      this.#redis.hget(redisKeys.alertState, field),
      this.#redis.hget(redisKeys.alertRecords, field),
    ]);
    return { state: state ?? '', record: record ?? '' };
  }

  /** The alert that a raise takes over. It is still active, unless its rule has moved on to another series. */
  async #readReplaced({ rule, subject, evidence }: TransitionRequest['transition']): Promise<Transition | undefined> {
    const record = parseLatestAlertRecord((await this.#read(`${evidence.replaces}|${subject}`)).record);
    if (record === undefined) return undefined;
    return !hasAlertEnded(record) || record.transition.evidence.replaced_by === rule ? record.transition : undefined;
  }

  #updateCache(field: string, stored: StoredAlert): void {
    this.#cache.delete(field);
    evictOldest(this.#cache, MAX_CACHED_ALERTS);
    this.#cache.set(field, stored);
  }

  async #confirmUpTo(cursor: string): Promise<boolean> {
    const found = await this.#confirm([redisKeys.alerts, redisKeys.alertFence], [cursor]);
    if (found !== 1) {
      this.#cursor = undefined;
      this.#losses += 1;
      throw new Error('the alert stream was rolled back: re-evaluating from the last checkpoint');
    }
    if (this.#durability !== undefined) {
      const isDurable = await this.#durability.wait(redisKeys.alerts, false).then(
        () => true,
        () => false,
      );
      if (!isDurable) return false;
    }
    if (this.#cursor === cursor) this.#cursor = undefined;
    return true;
  }
}
