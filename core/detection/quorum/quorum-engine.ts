import type { QuorumRule } from '../rules/rule.ts';
import { associatorOf } from './associator.ts';
import { MotionReports } from './earthquake/motion-reports.ts';
import { PresenceIndex, type DevicePresence } from './presence.ts';
import type { QuorumEvent, QuorumTransition } from './quorum-event.ts';
import { EMPTY_QUORUM_STATE, type AssociationResult, type QuorumState } from './quorum-state.ts';
import { rewindQuorum } from './rewind-quorum.ts';
import { triggeredFraction } from './triggered-fraction.ts';
import { independentVoters, type StationNetwork, type TriggerMessage } from './trigger.ts';

export interface QuorumDecision {
  readonly rule: QuorumRule;
  readonly transition: QuorumTransition;
}

/** Presence records by trigger rule. The inner keys are arbitrary. */
export type PresenceByRule = ReadonlyMap<string, ReadonlyMap<string, DevicePresence>>;

const MIN_CELL_M = 1000;
/** Number of spatial index cells across the diameter of a rule's `within_m` circle. */
const CELLS = 4;

/** Holds the states of all quorum rules, and applies triggers and time to them. */
export class QuorumEngine {
  /** See `StationNetwork.isLagging`. */
  isLagging = false;
  readonly #states: Map<string, QuorumState>;
  readonly #changed = new Set<string>();
  /** By rule. Not checkpointed: `restoreMotion` rebuilds them from the trigger stream. */
  readonly #motion = new Map<string, MotionReports>();
  #indexes = new Map<string, PresenceIndex>();
  #presence: PresenceByRule = new Map();

  /** @param states by rule id */
  constructor(states: Iterable<readonly [string, QuorumState]> = []) {
    this.#states = new Map(states);
  }

  /**
   * Sets the presence records that decide which stations are online.
   *
   * @param isMoved false if the maps are the same as before, with the same devices at the same positions
   */
  setPresence(presence: PresenceByRule, isMoved = true): void {
    if (!isMoved && presence === this.#presence) return;
    this.#presence = presence;
    this.#indexes = new Map();
  }

  /**
   * Applies a trigger message to every quorum that its rule feeds.
   *
   * @param receivedUs when its reading arrived
   */
  apply(
    rules: readonly QuorumRule[],
    message: TriggerMessage,
    nowUs: number,
    receivedUs = nowUs,
  ): readonly QuorumDecision[] {
    return rules
      .filter(({ enabled, triggers }) => enabled && triggers.includes(message.trigger.rule))
      .flatMap((rule) => {
        const live = this.#recordMotion(rule, message, nowUs);
        const { associate, silenceUntilUs } = associatorOf(rule);
        const network = this.#network(rule, silenceUntilUs(receivedUs, nowUs));
        return this.#update(rule, (before) => associate(rule, before, live, network, nowUs));
      });
  }

  /** Restores the motion of a trigger message that was applied before the checkpoint. */
  restoreMotion(rules: readonly QuorumRule[], message: TriggerMessage, nowUs: number): void {
    for (const rule of rules)
      if (rule.triggers.includes(message.trigger.rule)) this.#recordMotion(rule, message, nowUs);
  }

  /** Applies the passage of time, and cancels the alerts of disabled rules. */
  advance(rules: readonly QuorumRule[], nowUs: number): readonly QuorumDecision[] {
    for (const reports of this.#motion.values()) reports.expire(nowUs);
    return rules.flatMap((rule) =>
      this.#update(rule, (before) =>
        rule.enabled
          ? associatorOf(rule).advance(rule, before, this.#network(rule, nowUs), nowUs)
          : cancelAll(rule, before),
      ),
    );
  }

  /** Call after the clock was set back to `nowUs`. Clears the alerts of events that are dated in the future. */
  rewind(rules: readonly QuorumRule[], nowUs: number): readonly QuorumDecision[] {
    for (const reports of this.#motion.values()) reports.dropAfter(nowUs);
    return rules.flatMap((rule) =>
      this.#update(rule, (before) => {
        const { state, ended } = rewindQuorum(before, nowUs);
        return { state, transitions: ended.map((event) => this.describe(rule, event, 'cleared', nowUs).transition) };
      }),
    );
  }

  /** An independent copy. */
  fork(): QuorumEngine {
    const copy = new QuorumEngine(this.#states);
    for (const [rule, reports] of this.#motion) copy.#motion.set(rule, new MotionReports(reports));
    copy.isLagging = this.isLagging;
    copy.#presence = this.#presence;
    copy.#indexes = this.#indexes;
    return copy;
  }

  eventsOf({ id }: QuorumRule): readonly QuorumEvent[] {
    return this.#states.get(id)?.events ?? [];
  }

  openVotesOf({ id }: QuorumRule): QuorumState['open'] {
    return this.#states.get(id)?.open ?? [];
  }

  setEvents(rule: QuorumRule, events: readonly QuorumEvent[]): void {
    this.#update(rule, (before) => ({ state: { ...before, events }, transitions: [] }));
  }

  /** Builds a transition from the event's current state. */
  describe(rule: QuorumRule, event: QuorumEvent, kind: QuorumTransition['kind'], nowUs: number): QuorumDecision {
    const network = this.#network(rule, nowUs);
    const fraction = triggeredFraction(rule, independentVoters(event.members), event.origin, network);
    return { rule, transition: associatorOf(rule).describe(rule, event, kind, fraction) };
  }

  /** Active alerts, as `<rule>|<subject>`. */
  get active(): ReadonlySet<string> {
    return new Set([...this.#states].flatMap(([id, { events }]) => events.map(({ subject }) => `${id}|${subject}`)));
  }

  /** Whether any open trigger or active event needs `advance` to be called. */
  get isBusy(): boolean {
    return [...this.#states.values()].some(({ open, events }) => open.length > 0 || events.length > 0);
  }

  /** Returns the states that have changed since the last call. */
  takeChanged(): ReadonlyMap<string, QuorumState> {
    const changed = new Map([...this.#changed].map((id) => [id, this.#states.get(id) ?? EMPTY_QUORUM_STATE] as const));
    this.#changed.clear();
    return changed;
  }

  #update(rule: QuorumRule, decide: (before: QuorumState) => AssociationResult): readonly QuorumDecision[] {
    const before = this.#states.get(rule.id) ?? EMPTY_QUORUM_STATE;
    const { state, transitions } = decide(before);
    if (state !== before) {
      this.#states.set(rule.id, state);
      this.#changed.add(rule.id);
    }
    return transitions.map((transition) => ({ rule, transition }));
  }

  #recordMotion(rule: QuorumRule, message: TriggerMessage, nowUs: number): TriggerMessage {
    const reports = this.#motion.get(rule.id) ?? new MotionReports();
    this.#motion.set(rule.id, reports);
    const before = this.#states.get(rule.id) ?? EMPTY_QUORUM_STATE;
    return associatorOf(rule).recordMotion?.(reports, before, message, nowUs) ?? message;
  }

  #network(rule: QuorumRule, nowUs: number): StationNetwork {
    const { moving, strongest } = this.#motion.get(rule.id) ?? {};
    return { moving, strongest, isLagging: this.isLagging, ...this.#index(rule).at(nowUs) };
  }

  #index(rule: QuorumRule): PresenceIndex {
    const known = this.#indexes.get(rule.id);
    if (known !== undefined) return known;
    const presence = rule.triggers.flatMap((id) => this.#presence.get(id) ?? []);
    const index = new PresenceIndex(presence, Math.max(MIN_CELL_M, (2 * rule.within_m) / CELLS));
    this.#indexes.set(rule.id, index);
    return index;
  }
}

function cancelAll(rule: QuorumRule, before: QuorumState): AssociationResult {
  if (before.events.length === 0 && before.open.length === 0) return { state: before, transitions: [] };
  const transitions = before.events.map((event) => associatorOf(rule).describe(rule, event, 'cancelled', 0));
  return { state: EMPTY_QUORUM_STATE, transitions };
}
