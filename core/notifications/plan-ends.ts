import { destinationOf, isNews, type Delivery } from './delivery.ts';
import { machineNeed, mayKnow, personNeed } from './needs.ts';
import { MAX_HOLD_MS, type PlanContext } from './plan-route.ts';
import { maySee, type RoutingChannel } from './routing.ts';
import { toZoned, type TrackedAlert } from './tracked-alert.ts';

/**
 * Plans the ends that no mute, schedule or route change may suppress: every end for a receiver that keeps state and may
 * have got the start, and a cancellation for everyone who was notified.
 */
export function planOwedEnds(context: PlanContext, alert: TrackedAlert): void {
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
    if (!(mayBeOn || (latest.kind === 'cancelled' && mayKnow([delivery]))) || !maySee(routing, hop, toZoned(latest)))
      continue;
    seen.add(key);
    const everyChannel = routing.routes.find(({ id }) => id === route)?.route.every_channel ?? false;
    const scope = { alert, route, everyChannel };
    const history = plan.historyOf(scope, hop);
    // The route has planned it already, with its fallbacks or the transitions before it.
    const isPlanned = (each: Delivery): boolean =>
      isNews(each) && each.state === 'waiting' && plan.isWanted(each) && each.dueMs <= nowMs;
    if (
      history.some(isPlanned) ||
      (!mayBeOn && history.some((each) => each.kind === 'cancelled' && plan.isWanted(each)))
    )
      continue;
    const own = history.filter(({ isCovered }) => isCovered !== true);
    const first = Math.max(latest.version, sentVersions.get(`${alert.id}|${destinationOf(delivery)}`) ?? 0);
    const need = channel.isMachine
      ? machineNeed(alert, own, first, nowMs)
      : personNeed(alert, mayBeOn ? own : history, first, true);
    plan.want(scope, [hop], () => need);
  }
}

/** The disabled channel of a delivery that may have switched its receiver on. */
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
