/**
 * In a handover, another rule's alert takes over while the condition holds. The new alert keeps the routes, recipients and
 * escalation of the old one, whose end must not look like an all-clear.
 */
import { heldUntilMs, type RequiredNotification } from './delivery-plan.ts';
import type { Delivery } from './delivery.ts';
import { mayHaveBeenNotified } from './next-notification.ts';
import type { AlertNotificationState, RouteNotificationState } from './notification-log.ts';
import { passesRouteFilters, routedKindOf } from './route-match.ts';
import {
  findFallbackChains,
  FIXED_RECIPIENT_KEY,
  type ChannelRecipient,
  type RouteEntry,
  type RoutingConfig,
} from './routing.ts';
import { toZonedAlert, type TrackedAlert } from './tracked-alert.ts';

export interface Predecessor {
  readonly alert: TrackedAlert;
  readonly routes: AlertNotificationState['routes'];
  readonly deliveries: readonly Delivery[];
}

/** Links the alerts of successive handovers. */
export interface Handovers {
  /** Every alert that this one has taken over, directly or not. */
  predecessorsOf(alert: TrackedAlert): readonly Predecessor[];
  /** The alert that has taken this one over or, after further handovers, the last one. */
  successorOf(alert: TrackedAlert): TrackedAlert | undefined;
  /** The deliveries of every alert that has taken this one over, directly or not. */
  laterDeliveriesOf(alert: TrackedAlert): readonly Delivery[];
}

interface HandoverContext {
  readonly handovers: Handovers;
  readonly routing: RoutingConfig;
  readonly nowMs: number;
}

/** Links `next` to the alert that it replaces. Escalations still count from when that one became unacknowledged. */
export function takeOver(next: TrackedAlert, old: TrackedAlert): TrackedAlert {
  const linked = { ...next, predecessors: [...(next.predecessors ?? []), old.id] };
  const { unacknowledged } = next;
  if (unacknowledged === null || unacknowledged.isExpiry || old.unacknowledged === null) return linked;
  const sinceMs = Math.min(unacknowledged.sinceMs, old.unacknowledged.sinceMs);
  return { ...linked, unacknowledged: { ...unacknowledged, sinceMs } };
}

/** The progress of a route that selects one of the predecessors. Tags do not count: a new one may be the handover's cause. */
export function findInheritedProgress(
  { id, route, reach }: RouteEntry,
  { latest }: TrackedAlert,
  predecessors: readonly Predecessor[],
): RouteNotificationState | undefined {
  const selected = predecessors.find(
    ({ alert, routes }) =>
      routes[id] !== undefined &&
      passesRouteFilters({ ...route, tags: undefined }, reach, {
        rule: alert.rule,
        rule_kind: routedKindOf(alert.ruleKind, alert.latest.evidence),
        severity: alert.peak.severity,
        status: latest.status,
        ...toZonedAlert(latest),
      }),
  );
  const sinceMs = selected?.routes[id]?.sinceMs;
  return sinceMs === undefined ? undefined : { version: 1, sinceMs, reach };
}

/** What the recipient was sent about the predecessors, by any route. */
export function inheritedHistoryOf(predecessors: readonly Predecessor[], hop: ChannelRecipient): readonly Delivery[] {
  return predecessors.flatMap(({ deliveries }) =>
    deliveries.filter(({ recipient, channel }) => isSameRecipient(hop, recipient, channel)),
  );
}

/** Drops or postpones the cancellation of an alert that was handed over. Any other notification is returned as it is. */
export function decideHandoverEnd(
  context: HandoverContext,
  alert: TrackedAlert,
  hop: ChannelRecipient,
  need: RequiredNotification | undefined,
): RequiredNotification | undefined {
  if (need?.kind !== 'cancelled' || alert.replacedBy === undefined) return need;
  const { isMachine, needsEnd, mirrorsAcknowledgement: hasIncidents = false } = hop.channel;
  if (!isMachine) return needsEnd || isLeftBehind(context, alert, hop) ? need : undefined;
  const successor = context.handovers.successorOf(alert);
  if (successor?.end !== null || (hasIncidents && reaches(context, successor, hop))) return need;
  // A receiver may have one on/off state, which any end switches off.
  return { ...need, dueMs: heldUntilMs(context.nowMs) };
}

/**
 * Whether the condition may still hold, and this person hears no more of it. An old alert can outlast its successor in the
 * log, or be loaded again without it, so a successor that is not tracked has ended.
 */
function isLeftBehind(context: HandoverContext, alert: TrackedAlert, hop: ChannelRecipient): boolean {
  const successor = context.handovers.successorOf(alert);
  if (successor === undefined || successor.replacedBy !== undefined) return false;
  if (successor.end === 'resolved' || successor.end === 'false-alarm') return false;
  const later = context.handovers.laterDeliveriesOf(alert);
  const own = later.filter(({ recipient, channel }) => isSameRecipient(hop, recipient, channel));
  return !mayHaveBeenNotified(own) && !reaches(context, successor, hop);
}

function reaches({ handovers, routing }: HandoverContext, alert: TrackedAlert, hop: ChannelRecipient): boolean {
  const predecessors = handovers.predecessorsOf(alert);
  const zoned = toZonedAlert(alert.latest);
  const routed = {
    rule: alert.rule,
    rule_kind: routedKindOf(alert.ruleKind, alert.latest.evidence),
    tags: routing.deviceTags?.get(alert.subject),
    severity: alert.peak.severity,
    status: alert.latest.status,
    ...zoned,
  };
  return routing.routes.some((entry) => {
    const { route, reach, disabled } = entry;
    const isInherited = findInheritedProgress(entry, alert, predecessors) !== undefined;
    if (disabled || !(isInherited || passesRouteFilters(route, reach, routed))) return false;
    return [route, ...(isInherited ? route.escalation : [])]
      .flatMap(({ to, channels = route.channels }) => findFallbackChains(routing, entry, { to, channels }, zoned))
      .some((chain) => chain.some(({ recipient, channel }) => isSameRecipient(hop, recipient, channel.id)));
  });
}

const isSameRecipient = (hop: ChannelRecipient, recipient: string, channel: string): boolean =>
  hop.recipient === recipient && (recipient !== FIXED_RECIPIENT_KEY || hop.channel.id === channel);
