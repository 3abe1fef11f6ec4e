import type { Evidence } from '../alerts/alert.ts';
import { distanceM, type Position } from '../geo/position.ts';
import { MIN_INTENSITY, WARNING_INTENSITY } from '../seismology/intensity.ts';
import { expectedFootprints, intensityAt, intensityInArea, shakingAt } from '../seismology/shaking.ts';
import type { RequiredNotification } from './delivery-plan.ts';
import { isDeliverySettled, type Delivery } from './delivery.ts';
import { nextEarthquakeWarningForPerson, toExposure } from './earthquake-notifications.ts';
import { mayHaveBeenNotified } from './next-notification.ts';
import { MAX_WARNING_AGE_MS, type PlanContext } from './plan-route.ts';
import type { Subscriber } from './routing.ts';
import type { TrackedAlert } from './tracked-alert.ts';

/** How far an earthquake without an estimate of shaking is assumed to be felt: about the intensity III radius of an M5.3. */
const UNKNOWN_SIZE_RADIUS_M = 100_000;

/** A subscriber gets an email when an earthquake warns their area, when their intensity rises a class, and if it is cancelled. */
export function planSubscribers({ plan, routing, nowMs }: PlanContext, alert: TrackedAlert): void {
  const channels = routing.subscriberChannels.flatMap((id) => routing.channels.get(id) ?? []);
  const scope = { alert, route: null, everyChannel: false };
  if (alert.end === null && routing.subscribers.length > 0) plan.wakeAt(alert.detectedMs + MAX_WARNING_AGE_MS + 1);
  for (const subscriber of routing.subscribers) {
    const chain = channels.map((channel) => ({ channel, recipient: `subscriber:${subscriber.id}` }));
    plan.want(scope, chain, (hop) => nextForSubscriber(alert, subscriber, plan.historyOf(scope, hop), nowMs));
  }
}

function nextForSubscriber(
  alert: TrackedAlert,
  subscriber: Subscriber,
  history: readonly Delivery[],
  nowMs: number,
): RequiredNotification | undefined {
  const { version, kind, severity, status, evidence } = alert.latest;
  const level = { purpose: 'alert', severity, status } as const;
  if (kind === 'cancelled') {
    const isOwed =
      mayHaveBeenNotified(history) && !history.some((each) => each.kind === 'cancelled' && isDeliverySettled(each));
    return isOwed ? { ...level, version, kind, reason: 'cancelled' } : undefined;
  }
  const [first] = history;
  if (first === undefined && !isWarned(alert, subscriber, nowMs)) return undefined;
  if (alert.end !== null) {
    return history.some(isDeliverySettled)
      ? undefined
      : { ...level, version: first?.version ?? version, kind: 'cleared', reason: 'missed' };
  }
  if (nowMs - alert.detectedMs > MAX_WARNING_AGE_MS) return undefined;
  // Use the current estimate, which is the one that the email shows.
  const { shaking } = evidence;
  const intensity = shaking ? intensityAt(expectedFootprints(shaking), subscriber.position) : MIN_INTENSITY;
  return nextEarthquakeWarningForPerson(alert, history, version, toExposure(intensity, true));
}

const isWarned = (alert: TrackedAlert, subscriber: Subscriber, nowMs: number): boolean =>
  alert.isPublic === true &&
  confirmedInTime(alert, subscriber, nowMs) &&
  reachesArea(alert.latest.evidence, subscriber);

/** A subscriber who confirms during an earthquake is warned only if the shaking has not reached them yet. */
function confirmedInTime(alert: TrackedAlert, { confirmedMs, position }: Subscriber, nowMs: number): boolean {
  if (confirmedMs <= alert.raisedMs) return true;
  if (alert.end !== null) return false;
  const arrivalUs = shakingAt(alert.latest.evidence, position)?.arrivalUs;
  // Without an arrival time, only a later detection shows that the earthquake is ongoing.
  return arrivalUs === undefined ? confirmedMs <= alert.detectedMs : nowMs < arrivalUs / 1000;
}

function reachesArea({ origin, shaking }: Evidence, { position, radiusM, minIntensity }: Subscriber): boolean {
  const distanceToAreaM = (from: Position): number => Math.max(0, distanceM(from, position) - radiusM);
  if (shaking === undefined) return origin !== undefined && distanceToAreaM(origin) <= UNKNOWN_SIZE_RADIUS_M;
  // No estimate yet: warn only if the epicentre is inside the subscribed area.
  if (shaking.warned.length === 0) return origin !== undefined && !minIntensity && distanceToAreaM(origin) === 0;
  // A chosen minimum applies to what the email shows: the current estimate at the subscriber's location.
  if (minIntensity) return intensityAt(expectedFootprints(shaking), position) >= minIntensity;
  return intensityInArea(shaking.warned, distanceToAreaM) >= WARNING_INTENSITY;
}
