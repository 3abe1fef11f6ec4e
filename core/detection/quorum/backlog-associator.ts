/**
 * Associates triggers so that a backlog gives the same events as live readings, and decides which still need a warning.
 *
 * After an outage, shards catch up at different speeds, so triggers are held and applied in the order of their arrival
 * at ingest. A live earthquake cannot wait for the slowest shard: a provisional copy of the state takes the triggers as
 * they come and publishes the warnings, until the complete state has caught up and takes over its alerts.
 */
import type { QuorumRule } from '../rules/rule.ts';
import { associatorOf } from './associator.ts';
import type { PresenceByRule, QuorumDecision, QuorumEngine } from './quorum-engine.ts';
import type { QuorumEvent } from './quorum-event.ts';
import { MAX_LIVE_DELAY_US, QuorumTimeline } from './quorum-timeline.ts';
import { shareAnOnset } from './same-event.ts';
import type { TriggerMessage } from './trigger.ts';
import { UnclaimedAlerts, type PublishedEvent } from './unclaimed-alerts.ts';

export interface ReceivedTrigger {
  readonly message: TriggerMessage;
  /** When ingest accepted the trigger's reading, Unix microseconds. */
  readonly receivedUs: number;
}

/** Triggers that are recent but not fresh wait this long for the other shards before the provisional state starts. */
const MAX_HOLD_US = 2e6;
/** Bounds memory: above this many held triggers, the oldest no longer wait for slow shards. */
const MAX_HELD = 200_000;
/** No warning is possible for triggers older than this. */
const RECENT_US = 300e6;

/**
 * A trigger this recent, as after a failover, does not wait for other shards, and its event is raised before the
 * estimates of the triggers behind it.
 */
const FRESH_US = 10e6;

const isFresh = ({ receivedUs }: ReceivedTrigger, nowUs: number): boolean => nowUs - receivedUs <= FRESH_US;
const keyOf = ({ rule, transition }: QuorumDecision): string => `${rule.id}|${transition.subject}`;
const hasEnded = ({ transition: { kind } }: QuorumDecision): boolean => kind === 'cleared' || kind === 'cancelled';

/** All methods return the transitions to publish live. `nowUs` is the wall clock. */
export class BacklogAssociator {
  readonly unclaimed: UnclaimedAlerts;
  readonly #complete: QuorumTimeline;
  #provisional: QuorumTimeline | undefined;
  /** Triggers that the provisional state has yet to apply. */
  #queue: ReceivedTrigger[] = [];
  /** Sorted newest first, unless `#isUnsorted`. */
  #held: (ReceivedTrigger & { readonly sequence: number })[] = [];
  #isUnsorted = false;
  #sequence = 0;
  /** Wall-clock time at which the provisional state starts, if triggers are still held by then. */
  #provisionalDueUs = Infinity;
  /** Events that have a live alert, as `<rule>|<subject>`. */
  readonly #published: Set<string>;
  /** Events with changes that were found late and have not been published. */
  readonly #deferred = new Set<string>();
  /** The last transition that the provisional state has published for each event. */
  readonly #provisionalAlerts = new Map<string, QuorumDecision>();
  readonly #past: QuorumDecision[] = [];

  /**
   * @param sinceUs log time of the engine's state
   * @param published events that already have a live alert, as `<rule>|<subject>`
   * @param unknown those of them that the engine's state lacks, oldest first
   */
  constructor(
    engine: QuorumEngine,
    sinceUs: number,
    published: Iterable<string>,
    unknown: readonly PublishedEvent[] = [],
  ) {
    this.unclaimed = new UnclaimedAlerts(unknown);
    this.#complete = new QuorumTimeline(engine, sinceUs);
    this.#published = new Set(published);
  }

  /** While true, the engine's state corresponds to no position in the trigger stream and must not be checkpointed. */
  get isCatchingUp(): boolean {
    return this.#held.length > 0 || this.#provisional !== undefined;
  }

  /** Whether `applyNext` must be called again before anything else is done. */
  get isUrgent(): boolean {
    return this.#queue.length > 0 || this.#held.length > MAX_HELD;
  }

  setPresence(presence: PresenceByRule, isMoved: boolean): void {
    for (const timeline of [this.#complete, this.#provisional]) timeline?.engine.setPresence(presence, isMoved);
  }

  setLagging(isLagging: boolean): void {
    this.#complete.engine.isLagging = isLagging;
    if (this.#provisional !== undefined) this.#provisional.engine.isLagging = isLagging;
  }

  /** Call before each batch of triggers, in case the wall clock was set back. */
  followClock(rules: readonly QuorumRule[], nowUs: number): readonly QuorumDecision[] {
    const provisional = this.#route(this.#provisional?.followClock(rules, nowUs) ?? [], true);
    return [...provisional, ...this.#routeComplete(this.#complete.followClock(rules, nowUs), true)];
  }

  /** @param isInOrder false if triggers that ingest accepted well before this one may still follow */
  receive(rules: readonly QuorumRule[], trigger: ReceivedTrigger, isInOrder: boolean, nowUs: number) {
    const { message, receivedUs } = trigger;
    const isLive = nowUs - receivedUs <= MAX_LIVE_DELAY_US;
    if (isInOrder && !this.isCatchingUp)
      return this.#route(this.#complete.apply(rules, message, receivedUs), isLive, isFresh(trigger, nowUs));
    this.#held.push({ ...trigger, sequence: (this.#sequence += 1) });
    this.#isUnsorted = true;
    if (nowUs - receivedUs > RECENT_US) return [];
    const dueUs = isFresh(trigger, nowUs) ? -Infinity : nowUs + MAX_HOLD_US;
    this.#provisionalDueUs = Math.min(this.#provisionalDueUs, dueUs);
    if (this.#provisional !== undefined) this.#queue.push(trigger);
    return [];
  }

  /**
   * Applies one waiting trigger. Returns undefined if all that remain were accepted after `completeUs`.
   *
   * @param completeUs as for `advance`, or -Infinity while the trigger stream has unread entries
   */
  applyNext(rules: readonly QuorumRule[], completeUs: number, nowUs: number): readonly QuorumDecision[] | undefined {
    if (this.#provisional === undefined && nowUs >= this.#provisionalDueUs && completeUs > -Infinity) {
      this.#provisional = this.#complete.fork();
      this.#queue = this.#sortedHeld().filter(({ receivedUs }) => nowUs - receivedUs <= RECENT_US);
      this.#queue.reverse();
    }
    const urgent = this.#queue.shift();
    if (this.#provisional !== undefined && urgent !== undefined) {
      const decisions = this.#provisional.apply(rules, urgent.message, urgent.receivedUs);
      const due = this.#route(decisions, false, isFresh(urgent, nowUs));
      return this.#queue.length > 0 ? due : [...due, ...this.publishDeferred(rules, nowUs)];
    }
    const next = this.#sortedHeld().at(-1);
    if (next === undefined || (next.receivedUs > completeUs && !this.isUrgent)) return undefined;
    this.#held.pop();
    if (this.#held.length === 0) this.#provisionalDueUs = Infinity;
    return this.#routeComplete(this.#complete.apply(rules, next.message, next.receivedUs), false);
  }

  /**
   * Applies the passage of time.
   *
   * @param completeUs log time up to which all triggers have been received; Infinity if no shard has a backlog
   */
  advance(rules: readonly QuorumRule[], completeUs: number, nowUs: number): readonly QuorumDecision[] {
    const untilUs = Math.min(completeUs, nowUs, this.#sortedHeld().at(-1)?.receivedUs ?? Infinity);
    const decisions = this.#routeComplete(this.#complete.advanceTo(rules, untilUs), untilUs === nowUs);
    if (this.#held.length === 0 && completeUs === Infinity) this.#takeOverProvisional(rules);
    return decisions;
  }

  /** Publishes the current state of each event that was found late, unless it is over. */
  publishDeferred(rules: readonly QuorumRule[], nowUs: number): readonly QuorumDecision[] {
    // The state is about to change, and a first warning should have the current magnitude.
    if (this.#deferred.size === 0 || (this.#provisional === undefined && this.#held.length > 0)) return [];
    const { engine, nowUs: logUs } = this.#provisional ?? this.#complete;
    return rules.flatMap((rule) =>
      engine.eventsOf(rule).flatMap((event) => {
        const key = `${rule.id}|${event.subject}`;
        if (nowUs >= associatorOf(rule).warningEndsUs(rule, event) || !this.#deferred.delete(key)) return [];
        return [this.#record(engine.describe(rule, event, this.#published.has(key) ? 'updated' : 'raised', logUs))];
      }),
    );
  }

  /** Returns the final transitions of the events that have ended without a live alert since the last call. */
  takePast(): readonly QuorumDecision[] {
    return this.#past.splice(0);
  }

  #sortedHeld(): readonly ReceivedTrigger[] {
    if (this.#isUnsorted) this.#held.sort((a, b) => b.receivedUs - a.receivedUs || b.sequence - a.sequence);
    this.#isUnsorted = false;
    return this.#held;
  }

  #routeComplete(decisions: readonly QuorumDecision[], isLive: boolean): readonly QuorumDecision[] {
    if (this.#provisional === undefined) return this.#route(decisions, isLive);
    for (const decision of decisions) {
      if (decision.transition.kind !== 'cleared' || this.#published.has(keyOf(decision))) continue;
      const isKnown = [...this.#provisionalAlerts.values()].some((other) => isSameEvent(decision, other));
      if (!isKnown) this.#past.push(decision);
    }
    return [];
  }

  /** Sorts the decisions of the state that publishes into live, deferred and past ones, and returns the live ones. */
  #route(decisions: readonly QuorumDecision[], isLive: boolean, raisesAtOnce = false): readonly QuorumDecision[] {
    return decisions.flatMap((found) => {
      const decision = this.#claim(found);
      const [key, { kind }] = [keyOf(decision), decision.transition];
      const isPublished = this.#published.has(key);
      if (hasEnded(decision)) {
        this.#deferred.delete(key);
        if (!isPublished && kind === 'cleared' && this.#provisional === undefined) this.#past.push(decision);
        return isPublished ? [this.#record(decision)] : [];
      }
      const isLate = !isLive && !(raisesAtOnce && kind === 'raised');
      const isDeferred = isLate || this.#deferred.has(key) || (kind === 'updated' && !isPublished);
      if (isDeferred) this.#deferred.add(key);
      return isDeferred ? [] : [this.#record(decision)];
    });
  }

  #claim(decision: QuorumDecision): QuorumDecision {
    if (this.#published.has(keyOf(decision))) return decision;
    return this.unclaimed.claim((this.#provisional ?? this.#complete).engine, decision) ?? decision;
  }

  #record(decision: QuorumDecision): QuorumDecision {
    const key = keyOf(decision);
    if (hasEnded(decision)) this.#published.delete(key);
    else this.#published.add(key);
    if (this.#provisional === undefined) return decision;
    if (decision.transition.kind === 'cancelled') this.#provisionalAlerts.delete(key);
    else this.#provisionalAlerts.set(key, decision);
    return decision;
  }

  /** Each provisional alert continues with the complete state's version of its event, or else with its own. */
  #takeOverProvisional(rules: readonly QuorumRule[]): void {
    if (this.#provisional === undefined) return;
    const { engine, nowUs } = this.#complete;
    const provisional = this.#provisional.engine;
    this.#deferred.clear();
    for (const rule of rules) {
      const isPublished = ({ subject }: QuorumEvent): boolean => this.#published.has(`${rule.id}|${subject}`);
      const events = [...engine.eventsOf(rule)];
      for (const warned of provisional.eventsOf(rule).filter(isPublished)) {
        if (events.some(({ subject }) => subject === warned.subject)) continue;
        const alert = provisional.describe(rule, warned, 'updated', nowUs);
        const same = events.find(
          (event) => !isPublished(event) && isSameEvent(alert, engine.describe(rule, event, 'updated', nowUs)),
        );
        if (same === undefined) events.push(warned);
        else events[events.indexOf(same)] = { ...same, subject: warned.subject };
      }
      engine.setEvents(rule, events);
      for (const event of events.filter((each) => !isPublished(each)))
        this.unclaimed.claim(engine, engine.describe(rule, event, 'updated', nowUs));
      for (const { subject } of engine.eventsOf(rule)) this.#deferred.add(`${rule.id}|${subject}`);
    }
    this.#provisional = undefined;
    this.#provisionalAlerts.clear();
  }
}

function isSameEvent(one: QuorumDecision, other: QuorumDecision): boolean {
  return one.rule.id === other.rule.id && shareAnOnset(one.transition.evidence, other.transition.evidence);
}
