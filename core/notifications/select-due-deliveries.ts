import { policyOf } from './choose-policy.ts';
import { deliveryDestinationKey, isStateUpdate, isResend, type Delivery } from './delivery.ts';
import { quietUntilMs } from './quiet-hours.ts';
import type { RoutingConfig } from './routing.ts';
import type { TrackedAlert } from './tracked-alert.ts';

/** Send priorities; lower numbers go first. Webhooks and staff go before public subscribers. */
export const SEND_PRIORITY = { urgent: 0, severe: 1, normal: 2, low: 3, public: 4, publicLow: 5 } as const;
export type SendPriority = (typeof SEND_PRIORITY)[keyof typeof SEND_PRIORITY];

export interface DueDelivery {
  readonly delivery: Delivery;
  readonly version: number;
  /** `kind` and `reason` are the delivery's, except when resending for an alert that has since ended. */
  readonly kind: Delivery['kind'];
  readonly reason: Delivery['reason'];
  readonly priority: SendPriority;
  /** For a public subscriber: when the message stops being useful, in Unix milliseconds. */
  readonly deadlineMs?: number | undefined;
}

interface Choice {
  readonly sends: readonly DueDelivery[];
  readonly wakeMs: number;
}

/** Picks the oldest due delivery for each idle destination. A route's summary items are picked together. */
export function selectDueDeliveries(
  deliveries: readonly Delivery[],
  alerts: readonly TrackedAlert[],
  routing: RoutingConfig,
  nowMs: number,
): Choice {
  const order = new Map(alerts.map(({ id }, index) => [id, index]));
  const destinations = new Map<string, Delivery[]>();
  for (const delivery of deliveries) {
    const key = deliveryDestinationKey(delivery);
    destinations.set(key, [...(destinations.get(key) ?? []), delivery]);
  }
  const homes = new Map(routing.subscribers.map(({ id, position }) => [`subscriber:${id}`, position]));
  const sends: DueDelivery[] = [];
  let wakeMs = Infinity;
  for (const all of destinations.values()) {
    const waiting = all.filter(({ state, channel }) => state === 'waiting' && routing.channels.has(channel));
    wakeMs = Math.min(wakeMs, ...waiting.map(({ dueMs }) => dueMs).filter((dueMs) => dueMs > nowMs));
    if (waiting.some(({ inFlightSinceMs }) => inFlightSinceMs !== undefined)) continue;
    const indexOf = ({ alert }: Delivery): number => order.get(alert) ?? -1;
    const newestDue = Math.max(...waiting.filter(({ dueMs }) => dueMs <= nowMs).map(indexOf));
    const due = waiting
      .flatMap((delivery) => {
        const index = indexOf(delivery);
        const alert = alerts[index];
        if (alert === undefined || wouldEndLaterAlert(delivery, all, alerts, routing)) return [];
        const isDue =
          delivery.dueMs <= nowMs || (index < newestDue && isHeldOnlyByStorm(delivery, alert, routing, nowMs));
        if (!isDue) return [];
        const home = homes.get(delivery.recipient);
        const deadlineMs = home && policyOf(alert).deadlineMs(alert, delivery, home);
        return [{ index, ...toSend(delivery, alert, all, routing), deadlineMs }];
      })
      .sort(
        (a, b) =>
          a.index - b.index ||
          a.version - b.version ||
          Number(isStateUpdate(b.delivery)) - Number(isStateUpdate(a.delivery)),
      );
    const [first] = due;
    if (first === undefined) continue;
    const readyMs = readyAtMs(first.delivery, due, all, routing);
    if (readyMs > nowMs) {
      wakeMs = Math.min(wakeMs, readyMs);
      continue;
    }
    // Priority inheritance: the first delivery blocks the others, so it takes their highest priority.
    const priority = due.reduce((highest, send) => (send.priority < highest ? send.priority : highest), first.priority);
    const isInGroup = ({ purpose, route }: Delivery): boolean =>
      first.delivery.purpose === 'summary' && purpose === 'summary' && route === first.delivery.route;
    for (const { index: _index, ...send } of due) {
      if (send.delivery === first.delivery || isInGroup(send.delivery)) sends.push({ ...send, priority });
    }
  }
  return { sends, wakeMs };
}

/** A receiver may have one on/off state, so a late all-clear waits until any newer alert sent to it ends. */
function wouldEndLaterAlert(
  { alert, channel }: Delivery,
  all: readonly Delivery[],
  alerts: readonly TrackedAlert[],
  { channels }: RoutingConfig,
): boolean {
  const last = alerts.at(-1);
  if (last === undefined || last.id === alert || last.end !== null || channels.get(channel)?.isMachine !== true)
    return false;
  return all.some((each) => each.alert === last.id && each.sentVersion !== undefined);
}

/**
 * Whether only the storm limit delays this summary. It is then sent early if a later alert of the same rule and device
 * is due, to preserve order.
 */
function isHeldOnlyByStorm(delivery: Delivery, alert: TrackedAlert, routing: RoutingConfig, nowMs: number): boolean {
  const route =
    delivery.purpose === 'summary' ? routing.routes.find(({ id }) => id === delivery.route)?.route : undefined;
  return route !== undefined && route.summary_at === undefined && quietUntilMs(routing, route, alert, nowMs) <= nowMs;
}

/** A retry waits for its backoff, unless the channel has recovered or a newer message is stuck behind it. */
function readyAtMs(
  first: Delivery,
  due: readonly DueDelivery[],
  all: readonly Delivery[],
  { channels }: RoutingConfig,
): number {
  const retryFromMs = channels.get(first.channel)?.retryFromMs ?? 0;
  const isStale = ({ lastAttempt }: Delivery): boolean => (lastAttempt?.atMs ?? 0) < retryFromMs;
  const notBeforeMs = Math.max(0, ...all.map((each) => (isStale(each) ? 0 : (each.notBeforeMs ?? 0))));
  const isBlocking = due.some(({ delivery }) => delivery !== first && delivery.dueMs > (first.lastAttempt?.atMs ?? 0));
  return Math.max(notBeforeMs, isStale(first) || isBlocking ? 0 : (first.retryMs ?? 0));
}

function toSend(
  delivery: Delivery,
  alert: TrackedAlert,
  all: readonly Delivery[],
  { channels }: RoutingConfig,
): DueDelivery {
  const channel = channels.get(delivery.channel);
  const { latest, recent } = alert;
  const isReplay =
    channel?.isMachine === true &&
    policyOf(alert).sendsEveryVersion(alert) &&
    isStateUpdate(delivery) &&
    !isResend(delivery) &&
    recent.some(({ version }) => version === delivery.version);
  const mayBeOn =
    channel?.needsEnd === true && all.some((each) => each.alert === alert.id && each.arrived !== undefined);
  const priority = priorityOf(delivery, alert, mayBeOn);
  const isOutdated = isResend(delivery) && alert.end !== null && delivery.kind !== latest.kind;
  const { kind, reason } = isOutdated
    ? ({ kind: latest.kind, reason: latest.kind === 'cancelled' ? 'cancelled' : 'resolved' } as const)
    : delivery;
  return { delivery, version: isReplay ? delivery.version : latest.version, kind, reason, priority };
}

function priorityOf({ route, reason, purpose }: Delivery, alert: TrackedAlert, mayBeOn: boolean): SendPriority {
  if (route === null)
    return reason === 'missed' || reason === 'resolved' ? SEND_PRIORITY.publicLow : SEND_PRIORITY.public;
  if (purpose === 'summary' || ((reason === 'missed' || reason === 'resolved') && !mayBeOn)) return SEND_PRIORITY.low;
  const { severity } = alert.end === null ? alert.latest : alert.peak;
  if (alert.latest.status !== 'Actual') return SEND_PRIORITY.normal;
  if (policyOf(alert).isUrgent || severity === 'Extreme') return SEND_PRIORITY.urgent;
  return severity === 'Severe' ? SEND_PRIORITY.severe : SEND_PRIORITY.normal;
}
