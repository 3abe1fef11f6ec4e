import { isRecoveryInMaintenance } from '../alerts/continuation.ts';
import { DEMO_SENSOR_IDS } from '../demo/demo-sensors.ts';
import { policyOf } from './choose-policy.ts';
import type { RequiredNotification, DeliveryScope } from './delivery-plan.ts';
import { deliveryDestinationKey, isDeliverySettled, type Delivery } from './delivery.ts';
import {
  decideHandoverEnd,
  findInheritedProgress,
  inheritedHistoryOf,
  type Handovers,
  type Predecessor,
} from './handover.ts';
import { holdLateStart } from './late-start.ts';
import { mayHaveBeenNotified, nextEscalationOrReminder } from './next-notification.ts';
import type { RouteNotificationState } from './notification-log.ts';
import type { NotificationPolicy, PlanningContext, RoutedRecipient } from './policy.ts';
import { quietUntilMs } from './quiet-hours.ts';
import { isSeverityAtLeast, overlapsZones, passesRouteFilters } from './route-match.ts';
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
  /** When this coordinator began to send. */
  readonly resumedMs: number;
  readonly storms: Parameters<typeof applyAlertStormLimit>[0];
  /** The newest version that any route has sent to a destination, by alert and destination. */
  readonly sentVersions: ReadonlyMap<string, number>;
}

/** Maximum time that an end notification waits for a mute, a schedule or a disabled channel. */
export const MAX_END_NOTIFICATION_DELAY_MS = 7 * 86_400_000;

/** After an outage, an alert may have ended unnoticed: devices must reconnect, and detection must read its backlog. */
const REMINDER_HOLD_AFTER_RESTART_MS = 60_000;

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
    rule_kind: alert.ruleKind,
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

class RoutePlanner {
  readonly #context: DeliveryPlanContext;
  readonly #alert: TrackedAlert;
  readonly #policy: NotificationPolicy;
  readonly #route: RouteEntry;
  readonly #scope: DeliveryScope;
  readonly #quietUntilMs: number;
  readonly #predecessors: readonly Predecessor[];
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
  }

  run(): RouteNotificationState {
    const { routing, plan } = this.#context;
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
    const isEscalated = (chain: FallbackChain): boolean =>
      chain.some((hop) => this.#historyOf(hop).some(isSentEscalation) || this.#inheritedEscalationsOf(hop).length > 0);
    const notified = distinct([...first, ...steps.flat().filter(isEscalated)], this.#scope);
    for (const chain of notified) {
      plan.want(this.#scope, chain, (hop, position) =>
        decideHandoverEnd(this.#context, this.#alert, hop, this.#stateUpdateFor(hop, position)),
      );
    }
    if (!this.#policy.needsAcknowledgement(this.#alert)) return this.#progress;
    const { unacknowledged, end } = this.#alert;
    if (end === null && unacknowledged !== null && route.summary_at === undefined) {
      const version = Math.max(unacknowledged.version, this.#progress.version);
      // Escalation starts after the summary is sent: nobody can acknowledge the alert before that.
      const { grouping } = this.#progress;
      const heldMs = grouping?.version === this.#progress.version ? (grouping.untilMs ?? 0) : 0;
      const sinceMs = Math.max(unacknowledged.sinceMs, this.#progress.sinceMs, heldMs);
      this.#escalate(steps, version, sinceMs);
      for (const chain of notified) this.#remind(chain, version, sinceMs, unacknowledged.isExpiry);
    }
    if (end === null && (unacknowledged?.isExpiry === true || unacknowledged?.isRelease === true)) {
      for (const hop of notified.flat()) this.#endAcknowledgement(hop, unacknowledged.version, unacknowledged.sinceMs);
    }
    return this.#progress;
  }

  #historyOf(hop: ChannelRecipient): readonly Delivery[] {
    return this.#context.plan.historyOf(this.#scope, hop);
  }

  #inheritedEscalationsOf(hop: ChannelRecipient): readonly Delivery[] {
    return inheritedHistoryOf(this.#predecessors, hop).filter(
      (each) => each.route === this.#route.id && isSentEscalation(each),
    );
  }

  #recipientOf(hop: ChannelRecipient): RoutedRecipient {
    const { plan, routing, nowMs } = this.#context;
    return { plan, routing, nowMs, alert: this.#alert, route: this.#route, hop, history: this.#historyOf(hop) };
  }

  /** Recipients outside the alert's own zones cannot acknowledge it, so they get no escalations or reminders. */
  #escalationFor(
    hop: ChannelRecipient,
    request: Parameters<typeof nextEscalationOrReminder>[2],
  ): RequiredNotification | undefined {
    if (!overlapsZones(accessibleZonesOf(this.#context.routing, hop, this.#route.reach), this.#alert.latest.zones))
      return undefined;
    const recipient = this.#recipientOf(hop);
    const need = nextEscalationOrReminder(this.#alert, recipient.history, request);
    return this.#applyQuietHours(need && this.#policy.completeReminder(recipient, need));
  }

  #stateUpdateFor(hop: ChannelRecipient, position: number): RequiredNotification | undefined {
    const recipient = this.#recipientOf(hop);
    const { alert, history } = recipient;
    const isEndOwed =
      alert.end !== null && hop.channel.needsEnd && history.some(({ sentVersion }) => sentVersion !== undefined);
    if (!isEndOwed && this.#policy.endsSilently(alert)) return undefined;
    return hop.channel.isMachine
      ? this.#updateForMachine(recipient, position, isEndOwed)
      : this.#updateForPerson(recipient, isEndOwed);
  }

  #updateForPerson(recipient: RoutedRecipient, isEndOwed: boolean): RequiredNotification | undefined {
    const need = this.#policy.nextForPerson({
      ...recipient,
      firstVersion: this.#progress.version,
      wantsAllClear: isEndOwed || this.#route.route.all_clear,
      knowsPredecessor: mayHaveBeenNotified(inheritedHistoryOf(this.#predecessors, recipient.hop)),
    });
    if (need === undefined || isEndOwed || need.reason === 'cancelled') return need;
    const limited = this.#applyStormLimit(need);
    return this.#applyQuietHours(this.#policy.isUrgent ? limited : holdLateStart(this.#alert, limited));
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
  #applyStormLimit(need: RequiredNotification): RequiredNotification {
    const { storms, nowMs } = this.#context;
    let { grouping } = this.#progress;
    if (isSummaryTooLate(this.#route.route, grouping?.untilMs ?? 0, nowMs)) grouping = undefined;
    if (grouping === undefined || grouping.version < need.version) {
      const isInSummary = this.#alert.end !== null && (grouping?.untilMs ?? 0) > nowMs;
      const untilMs = isInSummary
        ? (grouping?.untilMs ?? null)
        : applyAlertStormLimit(storms, this.#route, this.#alert, nowMs);
      grouping = { version: need.version, untilMs };
      this.#progress = { ...this.#progress, grouping };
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

  /** Steps are numbered per recipient, so that inserting or moving a step causes no duplicate escalation. */
  #escalate(steps: readonly (readonly FallbackChain[])[], version: number, sinceMs: number): void {
    const counts = new Map<string, number>();
    const inOrder = this.#route.route.escalation
      .map(({ after_s: afterS }, stepIndex) => ({ stepIndex, dueMs: sinceMs + afterS * 1000 }))
      .sort((a, b) => a.dueMs - b.dueMs);
    for (const { stepIndex, dueMs } of inOrder) {
      for (const chain of steps[stepIndex] ?? []) {
        const key = keyOf(chain, this.#scope);
        const step = counts.get(key) ?? 0;
        counts.set(key, step + 1);
        if (this.#wasEscalatedBeforeHandover(chain, step)) continue;
        const request = { purpose: 'escalation', version, step, stepIndex, dueMs } as const;
        this.#context.plan.want(this.#scope, chain, (hop) => this.#escalationFor(hop, request));
      }
    }
  }

  #wasEscalatedBeforeHandover(chain: FallbackChain, step: number): boolean {
    const sinceMs = this.#alert.unacknowledged?.sinceMs ?? Infinity;
    return chain.some((hop) =>
      this.#inheritedEscalationsOf(hop).some((each) => each.step === step && each.dueMs >= sinceMs),
    );
  }

  /** Reminds a machine that had the alert before its acknowledgement expired or was released. */
  #endAcknowledgement(hop: ChannelRecipient, version: number, dueMs: number): void {
    if (hop.channel.mirrorsAcknowledgement !== true || this.#progress.sinceMs > dueMs) return;
    if (!mayHaveBeenNotified(this.#historyOf(hop))) return;
    const request = { purpose: 'reminder', version, step: 0, dueMs } as const;
    this.#context.plan.want(this.#scope, [hop], () => this.#escalationFor(hop, request));
  }

  /** The interval counts from the recipient's last notification, so that reminders do not pile up during a mute. */
  #remind(chain: FallbackChain, version: number, sinceMs: number, isExpiry: boolean): void {
    const people = chain.filter(({ channel }) => !channel.isMachine);
    const [preferred] = people;
    if (preferred === undefined) return;
    const done = this.#historyOf(preferred).filter((each) => isDeliverySettled(each) || each.state === 'failed');
    const reminders = done.filter((each) => each.purpose === 'reminder' && each.version === version);
    // A failed reminder stays current until its fallback channels have been tried.
    const isOver = (each: Delivery): boolean => isDeliverySettled(each) || people.length === 1;
    const step = Math.max(-1, ...reminders.filter(isOver).map((each) => each.step)) + 1;
    const everyS = this.#route.route.remind_every_s;
    const lastMs = Math.max(sinceMs, ...done.filter(isOver).map(({ doneMs = 0 }) => doneMs));
    const isAcknowledgementExpired = isExpiry && step === 0 && lastMs === sinceMs;
    const periodicMs = everyS === undefined ? undefined : lastMs + everyS * 1000;
    const dueMs = isAcknowledgementExpired ? sinceMs : periodicMs;
    if (dueMs === undefined || done.length === 0) return;
    const { plan, resumedMs } = this.#context;
    const heldMs = lastMs < resumedMs ? resumedMs + REMINDER_HOLD_AFTER_RESTART_MS : 0;
    const request = { purpose: 'reminder', version, step, dueMs: Math.max(dueMs, heldMs) } as const;
    plan.want(this.#scope, people, (hop) => this.#escalationFor(hop, request));
  }
}

const isSentEscalation = (delivery: Delivery): boolean =>
  delivery.purpose === 'escalation' && isDeliverySettled(delivery);

/** Identifies a chain's recipient: its person, or else its first channel. */
function keyOf(chain: FallbackChain, { everyChannel }: DeliveryScope): string {
  const person = chain.find(({ channel }) => !channel.hasRecipients)?.recipient;
  return person === undefined || everyChannel ? `${person}|${chain[0]?.channel.id}` : person;
}

function distinct(chains: readonly FallbackChain[], scope: DeliveryScope): readonly FallbackChain[] {
  const byKey = new Map<string, FallbackChain>();
  for (const chain of chains) if (!byKey.has(keyOf(chain, scope))) byKey.set(keyOf(chain, scope), chain);
  return [...byKey.values()];
}
