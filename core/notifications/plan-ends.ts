import { destinationOf, isStateUpdate, type Delivery } from './delivery.ts';
import { nextForMachine, mayHaveBeenNotified, nextForPerson } from './next-notification.ts';
import { MAX_HOLD_MS, type PlanContext } from './plan-route.ts';
import { mayReceiveAlert, type RoutingChannel } from './routing.ts';
import { toZonedAlert, type TrackedAlert } from './tracked-alert.ts';

/**
 * Plans the notifications that no mute, schedule or route change may suppress: the end of an alert for stateful
 * receivers that may have received its start, and a cancellation for everyone who was notified.
 */
export function planMandatoryEnds(context: PlanContext, alert: TrackedAlert): void {
  const { plan, routing, sentVersions, nowMs } = context;
  const { latest } = alert;
  const seen = new Set<string>();
  for (const delivery of plan.deliveries) {
    const { route, recipient } = delivery;
    const channel = routing.channels.get(delivery.channel) ?? findDisabled(context, alert, delivery);
    const key = `${route}|${destinationOf(delivery)}`;
    if (delivery.alert !== alert.id || route === null || channel === undefined || seen.has(key)) continue;
    const mayBeOn = channel.needsEnd && delivery.sentVersion !== undefined;
    const hop = { channel, recipient };
    if (
      !(mayBeOn || (latest.kind === 'cancelled' && mayHaveBeenNotified([delivery]))) ||
      !mayReceiveAlert(routing, hop, toZonedAlert(latest))
    )
      continue;
    seen.add(key);
    const everyChannel = routing.routes.find(({ id }) => id === route)?.route.every_channel ?? false;
    const scope = { alert, route, everyChannel };
    const history = plan.historyOf(scope, hop);
    // Skip if the route has already planned the end, with its fallbacks or earlier transitions.
    const isPlanned = (each: Delivery): boolean =>
      isStateUpdate(each) && each.state === 'waiting' && plan.isWanted(each) && each.dueMs <= nowMs;
    if (
      history.some(isPlanned) ||
      (!mayBeOn && history.some((each) => each.kind === 'cancelled' && plan.isWanted(each)))
    )
      continue;
    const own = history.filter(({ isCovered }) => isCovered !== true);
    const first = Math.max(latest.version, sentVersions.get(`${alert.id}|${destinationOf(delivery)}`) ?? 0);
    const need = channel.isMachine
      ? nextForMachine(alert, own, first, nowMs)
      : nextForPerson(alert, mayBeOn ? own : history, first, true);
    plan.want(scope, [hop], () => need);
  }
}

/** The delivery's channel, if it is disabled and its stateful receiver may still show the alert as active. */
function findDisabled(
  { plan, routing, nowMs }: PlanContext,
  alert: TrackedAlert,
  delivery: Delivery,
): RoutingChannel | undefined {
  const channel = routing.disabledChannels.get(delivery.channel);
  const untilMs = alert.latest.decidedMs + MAX_HOLD_MS;
  if (delivery.alert !== alert.id || channel?.needsEnd !== true || delivery.arrived === undefined || nowMs >= untilMs)
    return undefined;
  plan.wakeAt(untilMs);
  return channel;
}
