import {
  serialiseNextAlertRecord,
  parseAlertRecord,
  type AlertRecord,
} from '../../../contracts/alerts/alert-record.ts';
import { formatAlertState, parseAlertState } from '../../../contracts/redis/alert-state.ts';
import type { TransitionAuditContext, Transition } from '../../../contracts/alerts/alert-transition.ts';
import { redisChannels, redisKeys, type FenceTag } from '../../../contracts/redis/redis-keys.ts';
import {
  decideOperatorTransition,
  decideTransition,
  type AlertState,
  type TransitionCause,
  type NextTransition,
} from '../../../core/alerts/alert-state.ts';
import { retainWarnedArea } from '../../../core/alerts/warned-area.ts';
import { isSeverityAtLeast } from '../../../core/notifications/route-match.ts';
import { channelIn } from '../channel-in.ts';
import { defineScript, type Script } from '../script.ts';
import type { Redis } from '../open-redis.ts';
import { untilSafe, type SafetyWait } from '../until-safe.ts';
import { evictOldest } from '../../../core/memory/evict-oldest.ts';

/** A transition that a rule asks for; identity and version are the log's to give. */
export interface TransitionRequest {
  readonly cause: TransitionCause;
  readonly transition: Omit<Transition, 'alert_id' | 'version' | 'decided_us'>;
}

/** The right to speak for what lies under a lease. */
export interface Fence {
  readonly lease: FenceTag;
  readonly token: number;
}

/** Somebody else has the lease by now. */
export class FencedError extends Error {
  constructor({ lease }: Fence) {
    super(`another worker has the lease ${lease}`);
  }
}

export interface SafetyOptions {
  /** A connection of its own: who waits on it holds up what comes after. */
  readonly redis: Redis;
  readonly wait: SafetyWait;
}

export interface StandingAlerts {
  readonly active: ReadonlySet<string>;
  readonly cancelled: ReadonlySet<string>;
}

export interface OperatorAction {
  /** `<rule>|<subject>` of the alert. */
  readonly field: string;
  readonly alertId: string;
  /** `updated`: somebody looks after it. */
  readonly kind: 'updated' | 'cancelled';
  /** Who it is. */
  readonly name: string;
  readonly note?: string | undefined;
  /** Of `updated`: from when on somebody is needed again, Unix microseconds; `released` when nobody looks after it any more. */
  readonly until?: number | 'released' | undefined;
  /** For the audit. */
  readonly asked?: TransitionAuditContext | undefined;
}

type Decide = (
  state: AlertState | undefined,
  record: AlertRecord | undefined,
) => { readonly next: NextTransition; readonly transition: TransitionRequest['transition'] } | undefined;

/** What Redis keeps of an alert, as it is there; empty for nothing. */
interface KeptAlert {
  readonly state: string;
  readonly record: string;
}

const NEVER_RAISED: KeptAlert = { state: '', record: '' };
/** About a kilobyte each. */
const MOST_REMEMBERED = 10_000;
/** Two workers can meet at one alert only while a shard changes hands; each meeting settles one of them. */
const MAX_ATTEMPTS = 5;
const SCAN_COUNT = 1000;

/** The stream of transitions: every change of an alert is appended, kept as state and published in one step, or not at all. */
export class AlertLog {
  readonly #redis: Redis;
  readonly #append: Script;
  readonly #raiseFence: Script;
  readonly #confirm: Script;
  readonly #safety: SafetyOptions | undefined;
  #confirming: Promise<boolean> | undefined;
  /** Of the last transition that this process appended and nobody has lost. */
  #cursor: string | undefined;
  #losses = 0;
  /** Alerts as this process left them, the latest last: mostly nobody has changed them since. */
  readonly #remembered = new Map<string, KeptAlert>();

  /** @param safety where transitions have to be before what caused them may be forgotten */
  constructor(redis: Redis, safety?: SafetyOptions) {
    this.#redis = redis;
    this.#safety = safety;
    this.#confirm = defineScript(
      safety?.redis ?? redis,
      'ttConfirmTransition',
      'confirm-transition.lua',
      import.meta.url,
    );
    this.#append = defineScript(redis, 'ttAppendTransition', 'append-transition.lua', import.meta.url);
    this.#raiseFence = defineScript(redis, 'ttRaiseFence', '../raise-fence.lua', import.meta.url);
  }

  /** How often the stream has lost what this process had appended: what was evaluated since the last checkpoint counts no more. */
  get losses(): number {
    return this.#losses;
  }

  /**
   * Whether every transition that was appended is on the stream and safe. Rejects when the stream has gone back, or does not
   * answer.
   */
  async confirm(): Promise<boolean> {
    // One at a time; what is under way may have begun before the last transition.
    if (this.#confirming !== undefined && !(await this.#confirming)) return false;
    if (this.#cursor === undefined) return true;
    this.#confirming ??= this.#confirmUpTo(this.#cursor).finally(() => (this.#confirming = undefined));
    return await this.#confirming;
  }

  /** The alerts that are active, as `<rule>|<subject>`. */
  async readActive(): Promise<ReadonlySet<string>> {
    return (await this.readStanding()).active;
  }

  /** The alerts that are active, and those that were taken back, as `<rule>|<subject>`. */
  async readStanding(): Promise<StandingAlerts> {
    const active = new Set<string>();
    const cancelled = new Set<string>();
    let cursor = '0';
    do {
      const [next, flat] = await this.#redis.hscan(redisKeys.alertState, cursor, 'COUNT', SCAN_COUNT);
      for (let i = 0; i + 1 < flat.length; i += 2) {
        const [field, json] = [flat[i] ?? '', flat[i + 1] ?? ''];
        const state = parseAlertState(json);
        if (state.active) active.add(field);
        else active.delete(field);
        if (state.cancelled === true) cancelled.add(field);
        else cancelled.delete(field);
      }
      cursor = next;
    } while (cursor !== '0');
    return { active, cancelled };
  }

  /** From now on nobody with an older token can append. Rejects with a FencedError when somebody with a newer one has done that. */
  async takeOver(fence: Fence): Promise<void> {
    const raised = await this.#raiseFence([redisKeys.alertFence], [fence.lease, fence.token]);
    if (raised !== 1) throw new FencedError(fence);
  }

  /**
   * The transition as it went out, or undefined when it has no place in the alert's life. Rejects with a FencedError when
   * somebody with a newer token has taken over.
   */
  async append({ cause, transition: given }: TransitionRequest, fence: Fence): Promise<Transition | undefined> {
    const field = `${given.rule}|${given.subject}`;
    const decide: Decide = (state, record) => {
      // An operator cancelled what the earthquake seemed to be. If it turns out worse, that is a new alert.
      const hasOutgrown =
        state?.cancelled === true &&
        given.kind === 'updated' &&
        given.evidence.shaking !== undefined &&
        !isSeverityAtLeast(record?.transition.severity ?? 'Extreme', given.severity);
      const transition = hasOutgrown ? { ...given, kind: 'raised' as const } : given;
      const next = decideTransition(transition, state, transition.kind, cause);
      const before = transition.kind === 'raised' ? undefined : record?.transition;
      // A higher severity needs a new acknowledgement.
      const isWorse =
        transition.kind === 'updated' && !isSeverityAtLeast(before?.severity ?? 'Extreme', transition.severity);
      const last = isWorse ? undefined : before;
      const evidence = retainWarnedArea(transition.evidence, before?.evidence);
      const keepsSeverity =
        before?.evidence.shaking !== undefined && isSeverityAtLeast(before.severity, transition.severity);
      const severity = keepsSeverity ? before.severity : transition.severity;
      const acknowledgement = takenOn(last?.acknowledged_by, last?.acknowledged_until_us);
      return next && { next, transition: { ...transition, severity, evidence, ...acknowledgement } };
    };
    return await this.#write(field, fence, decide, { guess: this.#remembered.get(field) ?? NEVER_RAISED });
  }

  /**
   * What an operator says of an active alert, or undefined when it is over. Detection goes on: an alert that was cancelled is
   * raised again once what it was about has ended and come back.
   */
  async appendByOperator(action: OperatorAction): Promise<Transition | undefined> {
    const { field, alertId, kind, name, note, until, asked } = action;
    const decide: Decide = (state, record) => {
      const next = state?.alertId === alertId ? decideOperatorTransition(state, kind) : undefined;
      if (next === undefined || record === undefined) return undefined;
      const { note: _before, acknowledged_by: by, acknowledged_until_us: byUntil, ...last } = record.transition;
      const transition = {
        ...last,
        kind,
        actor: `operator:${name}`,
        at_us: Date.now() * 1000,
        ...(kind === 'cancelled' ? takenOn(by, byUntil) : until === 'released' ? {} : takenOn(name, until)),
        ...(note !== undefined && { note }),
      };
      return { next, transition };
    };
    return await this.#write(field, { lease: 'operator', token: 0 }, decide, { asked });
  }

  /**
   * @param guess how the alert probably is: a question to Redis waits for its disk as long as the transition does. Redis says how the
   *              alert is when the guess was wrong
   */
  async #write(
    field: string,
    fence: Fence,
    decide: Decide,
    { guess, asked }: { readonly guess?: KeptAlert; readonly asked?: TransitionAuditContext | undefined },
  ): Promise<Transition | undefined> {
    let isGuess = guess !== undefined;
    let before = guess ?? (await this.#read(field));
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
      const record = parseAlertRecord(before.record);
      const decided = decide(before.state === '' ? undefined : parseAlertState(before.state), record);
      if (decided === undefined) {
        if (!isGuess) return undefined;
        isGuess = false;
        before = await this.#read(field);
        continue;
      }
      const { next, transition } = decided;
      const complete: Transition = {
        ...transition,
        alert_id: next.alertId,
        version: next.version,
        decided_us: Date.now() * 1000,
      };
      const after = { state: formatAlertState(next.state), record: serialiseNextAlertRecord(record, complete) };
      const reply = await this.#append(
        [redisKeys.alerts, redisKeys.alertState, redisKeys.alertFence, redisKeys.alertRecords],
        [
          field,
          before.state,
          after.state,
          JSON.stringify(complete),
          channelIn(this.#redis, redisChannels.alerts),
          fence.lease,
          fence.token,
          after.record,
          asked === undefined ? '' : JSON.stringify(asked),
        ],
      );
      const [outcome, ...details] = Array.isArray(reply) ? reply.map(String) : [];
      if (outcome === 'fenced') throw new FencedError(fence);
      if (outcome === 'appended') {
        this.#cursor = details[0];
        this.#remember(field, after);
        return complete;
      }
      isGuess = false;
      before = { state: details[0] ?? '', record: details[1] ?? '' };
    }
    throw new Error(`the alert ${field} kept changing under ${MAX_ATTEMPTS} attempts`);
  }

  async #read(field: string): Promise<KeptAlert> {
    const [state, record] = await Promise.all([
      this.#redis.hget(redisKeys.alertState, field),
      this.#redis.hget(redisKeys.alertRecords, field),
    ]);
    return { state: state ?? '', record: record ?? '' };
  }

  #remember(field: string, kept: KeptAlert): void {
    this.#remembered.delete(field);
    evictOldest(this.#remembered, MOST_REMEMBERED);
    this.#remembered.set(field, kept);
  }

  async #confirmUpTo(cursor: string): Promise<boolean> {
    const found = await this.#confirm([redisKeys.alerts, redisKeys.alertFence], [cursor]);
    if (found !== 1) {
      this.#cursor = undefined;
      this.#losses += 1;
      throw new Error('the alerts have gone back: what caused the last of them is evaluated again');
    }
    if (this.#safety !== undefined) {
      const { redis, wait } = this.#safety;
      const isSafe = await untilSafe(redis, redisKeys.alerts, false, wait).then(
        () => true,
        () => false,
      );
      if (!isSafe) return false;
    }
    if (this.#cursor === cursor) this.#cursor = undefined;
    return true;
  }
}

/** Who looks after an alert, as transitions tell it. */
function takenOn(
  by: string | undefined,
  until: number | undefined,
): Pick<Transition, 'acknowledged_by' | 'acknowledged_until_us'> {
  if (by === undefined) return {};
  return { acknowledged_by: by, ...(until !== undefined && { acknowledged_until_us: until }) };
}
