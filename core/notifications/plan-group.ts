/**
 * Plans one alert's part in its group on one route. The first member to be planned carries each of the group's messages,
 * and passes a waiting one on if it ends or is muted. Whenever in doubt, the alert is sent by itself.
 */
import { heldUntilMs, type DeliveryScope, type RequiredNotification } from './delivery-plan.ts';
import { isDeliverySettled, isStateUpdate, type Delivery } from './delivery.ts';
import { isGroupEnd, type AlertGroup, type Groups } from './group.ts';
import { alertStateNotification, mayHaveBeenNotified } from './next-notification.ts';
import type { RouteNotificationState } from './notification-log.ts';
import { isSentEscalation, type FollowUpSubject } from './plan-follow-ups.ts';
import type { PlanningContext } from './policy.ts';
import type { ChannelRecipient, FallbackChain, RoutePolicy } from './routing.ts';
import { isMoreSevere } from './tracked-alert.ts';

const COVERED_NOTES = {
  outage: 'covered by the messages about the outage',
  recurrence: 'covered by the messages about the repeated crossings',
};
const HELD_NOTE = 'waits for the all-clear of its group, which will replace it';
/** Tells the end from the start if an active alert carries both. */
const END_STEP = 1;

export interface GroupMember extends PlanningContext {
  readonly groups: Groups;
  readonly group: AlertGroup;
  /** Of the alert's own deliveries. */
  readonly scope: DeliveryScope;
  readonly route: RoutePolicy;
  readonly progress: RouteNotificationState;
  readonly quietUntilMs: number;
  /** Applies the storm limit. */
  pace(need: RequiredNotification): RequiredNotification;
}

export class GroupPlanner {
  readonly #member: GroupMember;
  readonly #scope: DeliveryScope;
  readonly #isReleased: boolean;
  readonly #hasEnded: boolean;

  constructor(member: GroupMember) {
    const { plan, group, scope, nowMs, quietUntilMs } = member;
    const { end, latest } = scope.alert;
    this.#member = member;
    this.#scope = { ...scope, cause: group.id };
    this.#isReleased = group.releaseMs <= (end === null ? nowMs : latest.decidedMs);
    this.#hasEnded = group.endsMs <= nowMs;
    for (const atMs of [group.endsMs, quietUntilMs, end === null ? group.releaseMs : 0]) plan.wakeAt(atMs);
  }

  /** What the recipient was sent about the group, by any of its alerts. */
  historyOf(hop: ChannelRecipient): readonly Delivery[] {
    return this.#member.plan.selectSentTo(this.#scope, hop, this.#messages());
  }

  isKnownTo(chain: FallbackChain): boolean {
    return this.#sentTo(chain).some(isDeliverySettled);
  }

  /** Whether the group's messages replace the alert's own for this recipient. */
  covers(chain: FallbackChain): boolean {
    const { plan, scope } = this.#member;
    if (this.#isReleased || !this.#reaches(chain)) return false;
    const own = chain.flatMap((hop) => plan.historyOf(scope, hop));
    if (mayHaveBeenNotified(own) || own.some(({ inFlightSinceMs }) => inFlightSinceMs !== undefined)) return false;
    return !this.#hasEnded || scope.alert.end !== null || this.isKnownTo(chain);
  }

  /** When the alert's own escalation starts at the earliest; undefined while it has none. */
  ownFollowUpsFromMs(chain: FallbackChain): number | undefined {
    const { silencesAlert, releaseMs } = this.#member.group;
    if (this.#isReleased) return peopleOf(chain).length > 0 ? releaseMs : 0;
    return silencesAlert || this.covers(chain) ? undefined : 0;
  }

  /** Plans the group's start, a higher severity or its all-clear, unless another alert carries that. */
  carry(chain: FallbackChain): void {
    const { plan, group, scope } = this.#member;
    // An outage ends whether or not this device is back. A crossing that has left a recurrence reports its end itself.
    const isOwedEnd = this.#hasEnded && group.kind === 'outage' && this.#reaches(chain) && this.isKnownTo(chain);
    if (!(isOwedEnd || this.covers(chain)) || !this.#mayCarry(chain, isStateUpdate)) return;
    if (!this.#hasEnded && group.kind === 'outage' && scope.alert.end !== null) return;
    plan.want(this.#scope, peopleOf(chain), (hop) => {
      const need = this.#hasEnded ? this.#nextEnd(hop) : this.#nextStart(hop);
      return need && this.#member.pace(need);
    });
  }

  /**
   * Records the alert's own message as covered, once the group's has arrived. An end waits until then: that keeps a carrier
   * for the all-clear, and is sent after all if the group is lost.
   */
  cover(chain: FallbackChain, needOf: (hop: ChannelRecipient) => RequiredNotification | undefined): void {
    const { plan, group, scope, nowMs } = this.#member;
    const [hop] = chain;
    const need = hop && needOf(hop);
    if (hop === undefined || need === undefined) return;
    if (this.#isReported(chain)) plan.cover(scope, hop, need, { cause: group.id, note: COVERED_NOTES[group.kind] });
    else if (scope.alert.end !== null)
      plan.want(scope, [hop], () => ({ ...need, dueMs: heldUntilMs(nowMs), note: HELD_NOTE }));
  }

  /** Undefined unless the alert may carry the group's reminders and escalations. */
  followUps(): FollowUpSubject | undefined {
    const { plan, group, scope, progress, nowMs } = this.#member;
    const { unacknowledged } = group;
    const ownSinceMs = scope.alert.unacknowledged?.sinceMs ?? Infinity;
    plan.wakeAt(ownSinceMs);
    if (unacknowledged === null || (scope.alert.unacknowledged?.isExpiry !== false && ownSinceMs > nowMs))
      return undefined;
    const starts = this.#messages().filter(
      (each) => isStateUpdate(each) && (each.state !== 'skipped' || each.attempts > 0),
    );
    const unannouncedMs = group.kind === 'outage' ? progress.sinceMs : 0;
    const startMs = starts.length > 0 ? Math.min(...starts.map(({ dueMs }) => dueMs)) : unannouncedMs;
    const isBeforeAcknowledgement = (each: Delivery): boolean =>
      isSentEscalation(each) && each.dueMs < unacknowledged.sinceMs;
    return {
      scope: this.#scope,
      version: 1,
      isExpiry: unacknowledged.isExpiry,
      isRelease: (group.kind === 'outage' ? unacknowledged : scope.alert.unacknowledged)?.isRelease === true,
      sinceMsOf: (chain, purpose) =>
        this.covers(chain) && this.#mayCarry(chain, (each) => each.purpose === purpose)
          ? Math.max(unacknowledged.sinceMs, startMs)
          : undefined,
      stepOf: (chain, nth) => {
        const earlier = this.#sentTo(chain).filter(isBeforeAcknowledgement);
        return Math.max(0, ...earlier.map(({ step }) => step + 1)) + nth;
      },
      historyOf: (hop) => this.historyOf(hop),
    };
  }

  /** The group's messages on this route. The plan has the newer state of those in its own log. */
  #messages(): readonly Delivery[] {
    const { plan, groups, group, scope } = this.#member;
    const others = groups.messagesOf(group.id).filter((each) => each.route === scope.route && !plan.has(each));
    return [...others, ...plan.groupMessagesOn(scope.route).filter(({ cause }) => cause === group.id)];
  }

  #sentTo(chain: FallbackChain): readonly Delivery[] {
    return peopleOf(chain).flatMap((hop) => this.historyOf(hop));
  }

  /** False once the group's message has failed for good, or a program is next in line: that needs each alert. */
  #reaches(chain: FallbackChain): boolean {
    const people = peopleOf(chain);
    const hasFailed = (each: Delivery): boolean =>
      people.length < chain.length ? each.attempts > 0 && !isDeliverySettled(each) : each.state === 'failed';
    return people.some(
      (hop) => !this.historyOf(hop).some((each) => each.channel === hop.channel.id && hasFailed(each)),
    );
  }

  #mayCarry(chain: FallbackChain, isSameKind: (delivery: Delivery) => boolean): boolean {
    const { scope, quietUntilMs, nowMs } = this.#member;
    const isCarriedByAnother = (each: Delivery): boolean =>
      each.state === 'waiting' && each.alert !== scope.alert.id && isSameKind(each);
    return quietUntilMs <= nowMs && !this.#sentTo(chain).some(isCarriedByAnother);
  }

  #isReported(chain: FallbackChain): boolean {
    const { group, scope } = this.#member;
    const people = peopleOf(chain);
    if (scope.alert.end === null) return people.some((hop) => this.#nextStart(hop) === undefined);
    if (group.handedOverOn?.includes(scope.route ?? '') === true) return true;
    if (this.#hasEnded) return people.some((hop) => this.#nextEnd(hop) === undefined);
    // Crossings have no bound, so only those that have told the recipient wait for the end.
    const hasTold = this.#sentTo(chain).some(
      ({ alert, purpose }) => alert === scope.alert.id && purpose !== 'reminder',
    );
    return group.kind === 'recurrence' && this.isKnownTo(chain) && !hasTold;
  }

  #nextStart(hop: ChannelRecipient): RequiredNotification | undefined {
    const { scope, progress } = this.#member;
    const { end, latest, peak, levelVersion } = scope.alert;
    const level = { ...(end === null ? latest : peak), version: Math.max(progress.version, levelVersion) };
    const settled = this.historyOf(hop).filter(isDeliverySettled);
    if (settled.length === 0) return alertStateNotification(level, 'raised', 'raised');
    const isNews = settled.every((each) => isMoreSevere(level, each));
    return isNews ? alertStateNotification(level, 'updated', 'worsened') : undefined;
  }

  #nextEnd(hop: ChannelRecipient): RequiredNotification | undefined {
    const { scope, route } = this.#member;
    const { end, latest } = scope.alert;
    const settled = this.historyOf(hop).filter(isDeliverySettled);
    const isKnown = settled.length > 0;
    if (settled.some(isGroupEnd) || (isKnown && !route.all_clear && !hop.channel.needsEnd)) return undefined;
    const kind = end === null ? 'updated' : 'cleared';
    const reason = isKnown ? 'resolved' : 'missed';
    return { ...alertStateNotification(latest, kind, reason), step: END_STEP };
  }
}

/** The channels for people that come before the chain's first program. */
function peopleOf(chain: FallbackChain): FallbackChain {
  const machine = chain.findIndex(({ channel }) => channel.isMachine);
  return machine < 0 ? chain : chain.slice(0, machine);
}
