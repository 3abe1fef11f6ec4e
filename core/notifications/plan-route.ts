import { isRecoveryInMaintenance } from '../alerts/continuation.ts';
import { DEMO_SENSOR_IDS } from '../demo/demo-sensors.ts';
import { policyOf } from './choose-policy.ts';
import type { RequiredNotification, DeliveryScope } from './delivery-plan.ts';
import { deliveryDestinationKey, type Delivery } from './delivery.ts';
import { isGroupEnd, type Groups } from './group.ts';
import {
  decideHandoverEnd,
  findInheritedProgress,
  inheritedHistoryOf,
  type Handovers,
  type Predecessor,
} from './handover.ts';
import { holdLateStart, silenceHeldUntilMs } from './late-start.ts';
import { mayHaveBeenNotified, nextEscalationOrReminder, type FollowUpRequest } from './next-notification.ts';
import type { RouteNotificationState } from './notification-log.ts';
import { isSentEscalation, planFollowUps, recipientKeyOf, type FollowUpSubject } from './plan-follow-ups.ts';
import { GroupPlanner } from './plan-group.ts';
import type { NotificationPolicy, PlanningContext, RoutedRecipient } from './policy.ts';
import { quietUntilMs } from './quiet-hours.ts';
import { isSeverityAtLeast, overlapsZones, passesRouteFilters, routedKindOf } from './route-match.ts';
import {
  findFallbackChains,
  accessibleZonesOf,
  type FallbackChain,
  type ChannelRecipient,
  type RoutingConfig,
  type RouteEntry,
} from './routing.ts';
import { applyAlertStormLimit, isSummaryTooLate } from './storm.ts';
import {
  firstChangeAfterMs,
  isFoundLate,
  toZonedAlert,
  type TrackedAlertVersion,
  type TrackedAlert,
} from './tracked-alert.ts';

export interface DeliveryPlanContext extends PlanningContext {
  readonly handovers: Handovers;
  readonly groups: Groups;
  /** When this coordinator began to send. */
  readonly resumedMs: number;
  readonly storms: Parameters<typeof applyAlertStormLimit>[0];
  /** The newest version that any route has sent to a destination, by alert and destination. */
  readonly sentVersions: ReadonlyMap<string, number>;
}

/** Maximum time that an end notification waits for a mute, a schedule or a disabled channel. */
export const MAX_END_NOTIFICATION_DELAY_MS = 7 * 86_400_000;

/** Plans one route's notifications for one alert. Returns the route's progress; undefined if it has never matched. */
export function planRouteDeliveries(
  context: DeliveryPlanContext,
  alert: TrackedAlert,
  stored: RouteEntry,
  before: RouteNotificationState | undefined,
  evaluated: number,
): RouteNotificationState | undefined {
  const route = policyOf(alert).adaptRoute(context.routing, stored, alert);
  if (route === undefined || route.disabled) return before;
  const inherited = findInheritedProgress(route, alert, context.handovers.predecessorsOf(alert));
  const matched = before ?? inherited ?? match(context, alert, route, evaluated);
  if (matched === undefined) return undefined;
  const progress = String(matched.reach) === String(route.reach) ? matched : { ...matched, reach: route.reach };
  const atPeak = { ...alert.latest, severity: alert.peak.severity };
  if (inherited === undefined && !passes(context.routing, route, alert, atPeak)) return progress;
  return new RoutePlanner(context, alert, route, progress, firstChangeAfterMs(alert, evaluated)).run();
}

const passes = (
  routing: RoutingConfig,
  { route, reach }: RouteEntry,
  alert: TrackedAlert,
  snapshot: TrackedAlertVersion,
): boolean =>
  passesRouteFilters(route, reach, {
    rule: alert.rule,
    rule_kind: routedKindOf(alert.ruleKind, alert.latest.evidence),
    tags: routing.deviceTags?.get(alert.subject),
    severity: snapshot.severity,
    status: snapshot.status,
    ...toZonedAlert(snapshot),
  });

/** A route matches the alert's current state, or a peak that occurred between two reconciliations. */
function match(
  { plan, routing, nowMs }: DeliveryPlanContext,
  alert: TrackedAlert,
  route: RouteEntry,
  evaluated: number,
): RouteNotificationState | undefined {
  const { latest, recent, peak } = alert;
  const isCurrent = alert.end === null && passes(routing, route, alert, latest);
  const isUnseen =
    peak.version > evaluated &&
    passes(routing, route, alert, { ...peak, zones: latest.zones, evidence: latest.evidence });
  const isOpenAt = (atMs: number): boolean => quietUntilMs(routing, route.route, alert, atMs) === atMs;
  if (!(isCurrent && isOpenAt(nowMs)) && !(isUnseen && isOpenAt(peak.decidedMs))) {
    if (isCurrent) plan.wakeAt(quietUntilMs(routing, route.route, alert, nowMs));
    return undefined;
  }
  const first =
    recent.find((snapshot) => snapshot.version > evaluated && passes(routing, route, alert, snapshot)) ?? latest;
  return { version: first.version, sinceMs: nowMs, reach: route.reach };
}

/** The incidents that the demo's sensors upload with their history are only there to be looked at. */
const isDemoHistory = (alert: TrackedAlert): boolean =>
  isFoundLate(alert) && alert.latest.status === 'Exercise' && DEMO_SENSOR_IDS.includes(alert.subject);

type StormSlot = 'grouping' | 'groupStart' | 'groupEnd';

class RoutePlanner {
  readonly #context: DeliveryPlanContext;
  readonly #alert: TrackedAlert;
  readonly #policy: NotificationPolicy;
  readonly #route: RouteEntry;
  readonly #scope: DeliveryScope;
  readonly #quietUntilMs: number;
  readonly #predecessors: readonly Predecessor[];
  readonly #group: GroupPlanner | undefined;
  #progress: RouteNotificationState;

  constructor(
    context: DeliveryPlanContext,
    alert: TrackedAlert,
    route: RouteEntry,
    progress: RouteNotificationState,
    changedMs: number | undefined,
  ) {
    this.#context = context;
    this.#alert = alert;
    this.#policy = policyOf(alert);
    this.#route = route;
    this.#progress = progress;
    this.#predecessors = context.handovers.predecessorsOf(alert);
    const isUrgent =
      alert.end === null && (this.#policy.isUrgent || isSeverityAtLeast(alert.latest.severity, 'Severe'));
    this.#scope = { alert, route: route.id, everyChannel: route.route.every_channel, isUrgent, changedMs };
    this.#quietUntilMs = quietUntilMs(context.routing, route.route, alert, context.nowMs);
    const group = context.groups.groupOf(alert);
    if (group === undefined || (group.kind === 'recurrence' && route.route.every_crossing === true)) return;
    this.#group = new GroupPlanner({
      ...context,
      group,
      progress,
      scope: this.#scope,
      route: route.route,
      quietUntilMs: this.#quietUntilMs,
      pace: (need) => this.#pace(need, isGroupEnd(need) ? 'groupEnd' : 'groupStart'),
    });
  }

  run(): RouteNotificationState {
    const { routing, plan, resumedMs } = this.#context;
    // A past alert goes to people only: a machine would actuate something for a condition that has ended.
    const isAllowed = (id: string): boolean => {
      if (isDemoHistory(this.#alert)) return false;
      const { isMachine, followsMaintenance = false } = routing.channels.get(id) ?? {};
      const isWanted = followsMaintenance && isRecoveryInMaintenance(this.#alert.latest);
      return this.#alert.isPast !== true || isMachine === false || isWanted;
    };
    const route = { ...this.#route.route, channels: this.#route.route.channels.filter(isAllowed) };
    const zoned = toZonedAlert(this.#alert.latest);
    const first = findFallbackChains(routing, this.#route, route, zoned);
    const steps = route.escalation.map(({ to, channels = route.channels }) =>
      findFallbackChains(routing, this.#route, { to, channels }, zoned),
    );
    const withoutCalls = steps.flat().map((chain) => chain.filter(({ channel }) => channel.isCall !== true));
    const notified = distinct([...first, ...withoutCalls.filter((chain) => this.#isEscalated(chain))], this.#scope);
    for (const chain of notified) this.#planStateUpdate(chain);
    if (!this.#policy.needsAcknowledgement(this.#alert)) return this.#progress;
    const { unacknowledged, end } = this.#alert;
    if (end === null && route.summary_at === undefined) {
      const context = { plan, route, resumedMs, steps, notified, needOf: this.#followUpFor.bind(this) };
      for (const subject of [this.#ownFollowUps(), this.#group?.followUps()])
        if (subject) planFollowUps(context, subject);
    }
    if (end === null && (unacknowledged?.isExpiry === true || unacknowledged?.isRelease === true)) {
      for (const hop of notified.flat()) this.#endAcknowledgement(hop, unacknowledged.version, unacknowledged.sinceMs);
    }
    return this.#progress;
  }

  #planStateUpdate(chain: FallbackChain): void {
    const alert = this.#alert;
    const group = this.#group;
    const knowsGroup = alert.end !== null && group?.isKnownTo(chain) === true;
    group?.carry(chain);
    if (group?.covers(chain) === true) {
      return group.cover(chain, (hop) =>
        decideHandoverEnd(this.#context, alert, hop, this.#nextForPerson(hop, knowsGroup)),
      );
    }
    this.#context.plan.want(this.#scope, chain, (hop, position) =>
      decideHandoverEnd(this.#context, alert, hop, this.#stateUpdateFor(hop, position, knowsGroup)),
    );
  }

  #ownFollowUps(): FollowUpSubject | undefined {
    const { unacknowledged } = this.#alert;
    if (unacknowledged === null) return undefined;
    const { grouping, version, sinceMs: matchedMs } = this.#progress;
    // Escalation starts after the summary is sent: nobody can acknowledge the alert before that.
    const heldMs = grouping?.version === version ? (grouping.untilMs ?? 0) : 0;
    return {
      scope: this.#scope,
      version: Math.max(unacknowledged.version, version),
      isExpiry: unacknowledged.isExpiry,
      isRelease: unacknowledged.isRelease === true,
      sinceMsOf: (chain) => {
        const fromMs = this.#group === undefined ? 0 : this.#group.ownFollowUpsFromMs(chain);
        return fromMs === undefined ? undefined : Math.max(unacknowledged.sinceMs, matchedMs, heldMs, fromMs);
      },
      stepOf: (chain, nth) => (this.#wasEscalatedBeforeHandover(chain, nth) ? undefined : nth),
      historyOf: (hop) => this.#historyOf(hop),
    };
  }

  /** A group's escalation counts too, even if the group is lost: its recipients are owed an end. */
  #isEscalated(chain: FallbackChain): boolean {
    const { plan } = this.#context;
    const carried = plan.groupMessagesOn(this.#route.id).filter(({ alert }) => alert === this.#alert.id);
    return chain.some((hop) => {
      const forGroups = [...plan.selectSentTo(this.#scope, hop, carried), ...(this.#group?.historyOf(hop) ?? [])];
      const sent = [...this.#historyOf(hop), ...this.#inheritedEscalationsOf(hop), ...forGroups];
      return sent.some((each) => isSentEscalation(each) || each.coveredBy !== undefined);
    });
  }

  #historyOf(hop: ChannelRecipient): readonly Delivery[] {
    return this.#context.plan.historyOf(this.#scope, hop);
  }

  #inheritedEscalationsOf(hop: ChannelRecipient): readonly Delivery[] {
    return inheritedHistoryOf(this.#predecessors, hop).filter(
      (each) => each.route === this.#route.id && (isSentEscalation(each) || each.coveredBy !== undefined),
    );
  }

  #recipientOf(hop: ChannelRecipient): RoutedRecipient {
    const { plan, routing, nowMs } = this.#context;
    return { plan, routing, nowMs, alert: this.#alert, route: this.#route, hop, history: this.#historyOf(hop) };
  }

  /** Recipients outside the alert's own zones cannot acknowledge it, so they get no escalations or reminders. */
  #followUpFor(
    hop: ChannelRecipient,
    history: readonly Delivery[],
    request: FollowUpRequest,
  ): RequiredNotification | undefined {
    if (!overlapsZones(accessibleZonesOf(this.#context.routing, hop, this.#route.reach), this.#alert.latest.zones))
      return undefined;
    const recipient = this.#recipientOf(hop);
    const need = nextEscalationOrReminder(this.#alert, history, request);
    return this.#applyQuietHours(need && this.#policy.completeReminder(recipient, need));
  }

  #stateUpdateFor(hop: ChannelRecipient, position: number, knowsGroup: boolean): RequiredNotification | undefined {
    const recipient = this.#recipientOf(hop);
    const { alert, history } = recipient;
    const isEndOwed =
      alert.end !== null && hop.channel.needsEnd && history.some(({ sentVersion }) => sentVersion !== undefined);
    if (!isEndOwed && this.#policy.endsSilently(alert)) return undefined;
    if (hop.channel.isMachine) return this.#updateForMachine(recipient, position, isEndOwed);
    const need = this.#nextForPerson(hop, knowsGroup);
    if (need === undefined || isEndOwed || need.reason === 'cancelled') return need;
    return this.#applyQuietHours(this.#pace(need, 'grouping'));
  }

  #nextForPerson(hop: ChannelRecipient, knowsGroup: boolean): RequiredNotification | undefined {
    const recipient = this.#recipientOf(hop);
    const mayBeOn =
      hop.channel.needsEnd && (knowsGroup || recipient.history.some((each) => each.sentVersion !== undefined));
    return this.#policy.nextForPerson({
      ...recipient,
      firstVersion: this.#progress.version,
      wantsAllClear: (this.#alert.end !== null && mayBeOn) || this.#route.route.all_clear,
      knowsPredecessor: knowsGroup || mayHaveBeenNotified(inheritedHistoryOf(this.#predecessors, hop)),
    });
  }

  /** Delays a message to a person that may yet be merged with others. A held one does not count as part of a storm. */
  #pace(need: RequiredNotification, slot: StormSlot): RequiredNotification {
    const heldMs = need.kind === 'raised' ? silenceHeldUntilMs(this.#alert) : 0;
    if (heldMs > this.#context.nowMs) return { ...need, dueMs: Math.max(need.dueMs ?? 0, heldMs) };
    const limited = this.#applyStormLimit(need, slot);
    return this.#policy.isUrgent ? limited : holdLateStart(this.#alert, limited);
  }

  /** @param position the machine's place in its fallback chain */
  #updateForMachine(
    recipient: RoutedRecipient,
    position: number,
    isEndOwed: boolean,
  ): RequiredNotification | undefined {
    const { alert, hop, nowMs } = recipient;
    const destination = deliveryDestinationKey({ channel: hop.channel.id, recipient: hop.recipient });
    const sent = this.#context.sentVersions.get(`${alert.id}|${destination}`) ?? 0;
    const isLatestOnly =
      alert.isPast === true || position > 0 || this.#quietUntilMs > nowMs || !this.#policy.sendsEveryVersion(alert);
    const firstVersion = isLatestOnly ? alert.latest.version : Math.max(this.#progress.version, sent);
    const need = this.#policy.nextForMachine({ ...recipient, firstVersion, isEndOwed });
    return isEndOwed ? need : this.#applyQuietHours(need);
  }

  /** Applies the storm limit. Each version counts once per route, regardless of the number of recipients. */
  #applyStormLimit(need: RequiredNotification, slot: StormSlot): RequiredNotification {
    const { storms, nowMs } = this.#context;
    let grouping = this.#progress[slot];
    if (isSummaryTooLate(this.#route.route, grouping?.untilMs ?? 0, nowMs)) grouping = undefined;
    if (grouping === undefined || grouping.version < need.version) {
      const isInSummary = this.#alert.end !== null && (grouping?.untilMs ?? 0) > nowMs;
      const untilMs = isInSummary
        ? (grouping?.untilMs ?? null)
        : applyAlertStormLimit(storms, this.#route, this.#alert, nowMs);
      grouping = { version: need.version, untilMs };
      this.#progress = { ...this.#progress, [slot]: grouping };
    }
    return grouping.untilMs === null ? need : { ...need, purpose: 'summary', dueMs: grouping.untilMs };
  }

  /** Delays the notification for mutes and the route's schedule. Daily summaries are exempt. */
  #applyQuietHours(need: RequiredNotification | undefined): RequiredNotification | undefined {
    if (need === undefined) return undefined;
    if (need.purpose === 'summary' && this.#route.route.summary_at !== undefined) return need;
    const alert = this.#alert;
    const liveUntilMs = Math.max(need.dueMs ?? 0, alert.detectedMs) + this.#policy.maxDelayMs(alert);
    if (alert.end === null) this.#context.plan.wakeAt(liveUntilMs + 1);
    const isStale =
      alert.end === null
        ? this.#quietUntilMs > liveUntilMs
        : this.#quietUntilMs > this.#context.nowMs &&
          this.#quietUntilMs - alert.latest.decidedMs > MAX_END_NOTIFICATION_DELAY_MS;
    return isStale ? undefined : { ...need, dueMs: Math.max(need.dueMs ?? 0, this.#quietUntilMs) };
  }

  #wasEscalatedBeforeHandover(chain: FallbackChain, step: number): boolean {
    const sinceMs = this.#alert.unacknowledged?.sinceMs ?? Infinity;
    return chain.some((hop) =>
      this.#inheritedEscalationsOf(hop).some(
        (each) => isSentEscalation(each) && each.step === step && each.dueMs >= sinceMs,
      ),
    );
  }

  /** Reminds a machine that had the alert before its acknowledgement expired or was released. */
  #endAcknowledgement(hop: ChannelRecipient, version: number, dueMs: number): void {
    if (hop.channel.mirrorsAcknowledgement !== true || this.#progress.sinceMs > dueMs) return;
    if (!mayHaveBeenNotified(this.#historyOf(hop))) return;
    const request = { purpose: 'reminder', version, step: 0, dueMs } as const;
    this.#context.plan.want(this.#scope, [hop], () => this.#followUpFor(hop, this.#historyOf(hop), request));
  }
}

function distinct(chains: readonly FallbackChain[], scope: DeliveryScope): readonly FallbackChain[] {
  const byKey = new Map<string, FallbackChain>();
  for (const chain of chains)
    if (!byKey.has(recipientKeyOf(chain, scope))) byKey.set(recipientKeyOf(chain, scope), chain);
  return [...byKey.values()];
}
