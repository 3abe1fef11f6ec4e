import { distanceM } from '../geo/position.ts';
import type { Need } from './delivery-plan.ts';
import { isSettled, type Delivery } from './delivery.ts';
import { mayKnow } from './needs.ts';
import { LIVE_EARTHQUAKE_MS, type PlanContext } from './plan-route.ts';
import type { Subscriber } from './routing.ts';
import type { TrackedAlert } from './tracked-alert.ts';

/** A subscriber gets one email about an earthquake that shakes their area, and another if it is cancelled. */
export function planSubscribers({ plan, routing, nowMs }: PlanContext, alert: TrackedAlert): void {
  const channels = routing.subscriberChannels.flatMap((id) => routing.channels.get(id) ?? []);
  const scope = { alert, route: null, everyChannel: false };
  if (alert.end === null && routing.subscribers.length > 0) plan.wakeAt(alert.detectedMs + LIVE_EARTHQUAKE_MS + 1);
  for (const subscriber of routing.subscribers) {
    const chain = channels.map((channel) => ({ channel, recipient: `subscriber:${subscriber.id}` }));
    plan.want(scope, chain, (hop) => subscriberNeed(alert, subscriber, plan.historyOf(scope, hop), nowMs));
  }
}

function subscriberNeed(
  alert: TrackedAlert,
  subscriber: Subscriber,
  history: readonly Delivery[],
  nowMs: number,
): Need | undefined {
  const { version, kind, severity, status } = alert.latest;
  const level = { purpose: 'alert', severity, status } as const;
  if (kind === 'cancelled') {
    const isOwed = mayKnow(history) && !history.some((each) => each.kind === 'cancelled' && isSettled(each));
    return isOwed ? { ...level, version, kind, reason: 'cancelled' } : undefined;
  }
  const [first] = history;
  if (history.some(isSettled) || (first === undefined && !isWarned(alert, subscriber))) return undefined;
  const message = { ...level, version: first?.version ?? version };
  if (alert.end !== null) return { ...message, kind: 'cleared', reason: 'missed' };
  return nowMs - alert.detectedMs > LIVE_EARTHQUAKE_MS ? undefined : { ...message, kind: 'raised', reason: 'raised' };
}

const isWarned = (
  { warnedArea: area, detectedMs }: TrackedAlert,
  { position, radiusM, confirmedMs }: Subscriber,
): boolean =>
  area !== undefined && confirmedMs <= detectedMs && distanceM(area.centre, position) <= area.radiusM + radiusM;
