import { policyOf } from './choose-policy.ts';
import {
  deliveryDestinationKey,
  deliveryTrackKey,
  isAlertEndNotification,
  isStateUpdate,
  isResend,
  isDeliverySettled,
  type Delivery,
} from './delivery.ts';
import type { NotificationPolicy, PlanningContext } from './policy.ts';
import { mayReceiveAlert, FIXED_RECIPIENT_KEY, type RoutingConfig } from './routing.ts';
import { toZonedAlert, type TrackedAlert } from './tracked-alert.ts';

const COVERED = 'another channel delivered it';
const COVERED_BY_FIXED = 'not sent to this person: a fallback channel delivered it to its fixed destination';

interface SettleInput extends PlanningContext {
  /** Oldest first. */
  readonly alerts: readonly TrackedAlert[];
}

/** Skips waiting deliveries that are no longer required, and prunes finished ones that no decision depends on. */
export function pruneDeliveries(context: SettleInput): readonly Delivery[] {
  const { plan, alerts, routing, nowMs } = context;
  const all = plan.deliveries;
  const order = new Map(alerts.map(({ id }, index) => [id, index]));
  const newestSent = new Map<string, number>();
  const tracks = new Map<string, Delivery[]>();
  for (const delivery of all) {
    const key = deliveryTrackKey(delivery);
    tracks.set(key, [...(tracks.get(key) ?? []), delivery]);
    if (delivery.sentVersion === undefined || delivery.cause !== undefined) continue;
    const destination = deliveryDestinationKey(delivery);
    newestSent.set(destination, Math.max(newestSent.get(destination) ?? 0, order.get(delivery.alert) ?? 0));
  }
  return all.flatMap((delivery): readonly Delivery[] => {
    const index = order.get(delivery.alert) ?? -1;
    const alert = alerts[index];
    if (alert === undefined) return [];
    const siblings = tracks.get(deliveryTrackKey(delivery)) ?? [];
    if (delivery.state !== 'waiting')
      return plan.isWanted(delivery) || !isObsolete(delivery, siblings, policyOf(alert)) ? [delivery] : [];
    if (delivery.inFlightSinceMs !== undefined) return [delivery];
    if (routing.disabledChannels.has(delivery.channel) && plan.isWanted(delivery) && !isResend(delivery)) {
      return [delivery.note === null ? { ...delivery, note: 'waits until the channel is enabled' } : delivery];
    }
    const isOvertaken =
      index < (newestSent.get(deliveryDestinationKey(delivery)) ?? 0) && !mayArriveLate(delivery, siblings, routing);
    const isCovered = !plan.isWanted(delivery) && plan.isCovered(delivery);
    const explainSkip = (): string | undefined => {
      if (isOvertaken) return 'a later alert of the same rule and device was already sent';
      if (isCovered) return explainCovered(delivery, siblings);
      const unreachable = explainUnreachable(delivery, alert, routing);
      if (unreachable !== undefined || plan.isWanted(delivery)) return unreachable;
      return explainUnwanted(delivery, siblings, alert, context);
    };
    const note = explainSkip();
    if (note === undefined) return [delivery];
    // An overtaken message counts as covered, so that it is not planned again.
    return [{ ...delivery, state: 'skipped', note, doneMs: nowMs, isCovered: isCovered || isOvertaken || undefined }];
  });
}

/** Daily summaries and mandatory end notifications are sent even after a later alert. */
function mayArriveLate(
  delivery: Delivery,
  siblings: readonly Delivery[],
  { routes, channels }: RoutingConfig,
): boolean {
  if (delivery.purpose === 'summary')
    return routes.find(({ id }) => id === delivery.route)?.route.summary_at !== undefined;
  const isOwed = delivery.kind === 'cancelled' || channels.get(delivery.channel)?.needsEnd === true;
  return (
    isAlertEndNotification(delivery) &&
    isOwed &&
    !isResend(delivery) &&
    siblings.some(({ arrived }) => arrived !== undefined)
  );
}

function explainCovered({ recipient, version }: Delivery, siblings: readonly Delivery[]): string {
  const isReached = siblings.some(({ state, sentVersion = 0 }) => state === 'delivered' && sentVersion >= version);
  return isReached || recipient === FIXED_RECIPIENT_KEY ? COVERED : COVERED_BY_FIXED;
}

function explainUnreachable(delivery: Delivery, alert: TrackedAlert, routing: RoutingConfig): string | undefined {
  const channel = routing.channels.get(delivery.channel);
  if (channel === undefined) return 'the channel is disabled';
  const { recipient } = delivery;
  if (recipient.startsWith('subscriber:')) {
    const hasUnsubscribed =
      isResend(delivery) && !routing.subscribers.some(({ id }) => recipient === `subscriber:${id}`);
    return hasUnsubscribed ? 'the recipient has unsubscribed' : undefined;
  }
  return mayReceiveAlert(routing, { channel, recipient }, toZonedAlert(alert.latest))
    ? undefined
    : 'the account is disabled or may not see the alert';
}

function explainUnwanted(
  delivery: Delivery,
  siblings: readonly Delivery[],
  alert: TrackedAlert,
  context: PlanningContext,
): string {
  const { routing } = context;
  const { end, latest, unacknowledged } = alert;
  const isSame = (other: Delivery): boolean =>
    delivery.recipient === FIXED_RECIPIENT_KEY
      ? (other.insteadOf ?? other.id) === (delivery.insteadOf ?? delivery.id)
      : other.version === delivery.version && other.step === delivery.step && other.reason === delivery.reason;
  if (siblings.some((other) => other.state === 'delivered' && isSame(other))) return COVERED;
  const route = routing.routes.find(({ id }) => id === delivery.route);
  if (delivery.route !== null && route === undefined) return 'the route was removed';
  if (route?.disabled === true) return 'the route is disabled';
  if (isStateUpdate(delivery) && siblings.some((other) => isStateUpdate(other) && other.version > delivery.version)) {
    return 'superseded by a newer state of the alert';
  }
  if (end !== null) return 'the alert had ended';
  if (!isStateUpdate(delivery) && latest.acknowledged !== null) return `acknowledged by ${latest.acknowledged.by}`;
  if (!isStateUpdate(delivery) && (unacknowledged?.version ?? 0) > delivery.version)
    return 'the escalation was restarted';
  const isMachine = routing.channels.get(delivery.channel)?.isMachine === true;
  const missed = isMachine && route ? policyOf(alert).explainMissedStart(context, route, alert) : undefined;
  return missed ?? 'no longer needed';
}

/** Whether a finished delivery can be pruned. This bounds the log of a long alert; PostgreSQL has the full history. */
function isObsolete(delivery: Delivery, siblings: readonly Delivery[], policy: NotificationPolicy): boolean {
  const mayHaveArrived = isDeliverySettled(delivery) || delivery.arrived !== undefined;
  if (delivery.coveredBy !== undefined) return false;
  if (!mayHaveArrived && delivery.sentVersion === undefined) return delivery.route !== null || siblings[0] !== delivery;
  // A group's escalation counts from its first message.
  if (delivery.cause !== undefined && isStateUpdate(delivery)) return false;
  return siblings.some((other) => {
    if (other.channel !== delivery.channel || isStateUpdate(other) !== isStateUpdate(delivery)) return false;
    if (!isStateUpdate(delivery) && other.purpose !== delivery.purpose) return false;
    const isLater =
      other.version > delivery.version ||
      (delivery.purpose === 'reminder' && other.version === delivery.version && other.step > delivery.step);
    if (!isLater || (other.sentVersion ?? 0) < (delivery.sentVersion ?? 0)) return false;
    return !mayHaveArrived || (other.state === 'delivered' && !policy.announcesLess(other, delivery));
  });
}
