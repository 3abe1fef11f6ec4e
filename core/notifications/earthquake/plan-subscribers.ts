import { assess, atPoint } from '../../place-warning/assess.ts';
import { decide, NOT_TOLD } from '../../place-warning/decide.ts';
import type { Earthquake } from '../../place-warning/earthquake.ts';
import { MIN_WARNING_INTENSITY } from '../../seismology/intensity.ts';
import type { RequiredNotification } from '../delivery-plan.ts';
import { isDeliverySettled, type Delivery } from '../delivery.ts';
import { mayHaveBeenNotified } from '../next-notification.ts';
import type { PlanningContext } from '../policy.ts';
import type { PublicSubscriber } from '../routing.ts';
import type { TrackedAlert } from '../tracked-alert.ts';
import { earthquakeOfTracked, inDisc } from './alert-warning.ts';
import { isDrillAlert, isInterruptedDrillAlert } from './drill-routing.ts';
import { nextEarthquakeWarningForPerson, toShakingExposure } from './earthquake-notifications.ts';
import { MAX_EARLY_WARNING_AGE_MS } from './late-warning.ts';

/** First estimates often grow within seconds, so an email that asks for no action waits to be replaced by a warning. */
const UNWARNED_HOLD_MS = 5000;
/** An old alert that is loaded again, for a resend or after an upgrade, causes no closing emails. */
const MAX_CLOSING_DELAY_MS = 3_600_000;

/** A subscriber gets an email when an earthquake warns their area, when their intensity rises a class, and when it ends. */
export function planSubscribers({ plan, routing, nowMs }: PlanningContext, alert: TrackedAlert): void {
  if (isInterruptedDrillAlert(alert) || routing.subscribers.length === 0) return;
  const earthquake = earthquakeOfTracked(alert);
  const channels = routing.subscriberChannels.flatMap((id) => routing.channels.get(id) ?? []);
  if (alert.end === null) plan.wakeAt(alert.detectedMs + MAX_EARLY_WARNING_AGE_MS + 1);
  for (const subscriber of routing.subscribers) {
    const chain = channels.map((channel) => ({ channel, recipient: `subscriber:${subscriber.id}` }));
    const changedMs = Math.max(alert.latest.decidedMs, subscriber.confirmedMs);
    const scope = { alert, route: null, everyChannel: false, changedMs };
    plan.want(scope, chain, (hop) =>
      nextForSubscriber(alert, earthquake, subscriber, plan.historyOf(scope, hop), nowMs),
    );
  }
}

function nextForSubscriber(
  alert: TrackedAlert,
  earthquake: Earthquake,
  subscriber: PublicSubscriber,
  history: readonly Delivery[],
  nowMs: number,
): RequiredNotification | undefined {
  const { version, kind, severity, status } = alert.latest;
  const level = { purpose: 'alert', severity, status } as const;
  if (alert.end === 'false-alarm') {
    const isOwed =
      mayHaveBeenNotified(history) && !history.some((each) => each.kind === 'cancelled' && isDeliverySettled(each));
    return isOwed ? { ...level, version, kind, reason: 'cancelled' } : undefined;
  }
  const [first] = history;
  if (first === undefined && !isWarned(alert, earthquake, subscriber, nowMs)) return undefined;
  const home = assess(earthquake, atPoint(subscriber.position));
  const { endsMs } = decide(home, NOT_TOLD, 'routed', nowMs);
  if (alert.end !== null) {
    if (!history.some(isDeliverySettled))
      return { ...level, version: first?.version ?? version, kind: 'cleared', reason: 'missed' };
    const closings = history.filter((each) => each.kind === 'cleared');
    const isOwed =
      !closings.some(isDeliverySettled) &&
      (closings.length > 0 || nowMs - alert.latest.decidedMs <= MAX_CLOSING_DELAY_MS);
    // The warning runs to its end, even if the alert ends before.
    return isOwed ? { ...level, version, kind: 'cleared', reason: 'resolved', dueMs: endsMs } : undefined;
  }
  if (nowMs - alert.detectedMs > MAX_EARLY_WARNING_AGE_MS) return undefined;
  const need = nextEarthquakeWarningForPerson(alert, history, version, toShakingExposure(home.intensity, true));
  if (need?.reason === 'worsened' && nowMs >= endsMs) return undefined;
  const isSpared = earthquake.shaking?.source !== undefined && home.intensity < MIN_WARNING_INTENSITY;
  return need && isSpared ? { ...need, dueMs: first?.dueMs ?? nowMs + UNWARNED_HOLD_MS } : need;
}

function isWarned(alert: TrackedAlert, earthquake: Earthquake, subscriber: PublicSubscriber, nowMs: number): boolean {
  const { position, radiusM, drills = false } = subscriber;
  const isDrill = isDrillAlert(alert);
  if (!(isDrill || alert.isPublic === true) || !confirmedInTime(alert, earthquake, subscriber, nowMs)) return false;
  // A rule that estimates no shaking would never reach a minimum.
  const minimum = earthquake.shaking && subscriber.minIntensity;
  // A minimum applies to the place that the email names, and a drill is for its own town.
  const area = minimum || isDrill ? atPoint(position) : inDisc(position, radiusM);
  const preferences = { minIntensity: minimum ?? MIN_WARNING_INTENSITY, drills };
  return decide(assess(earthquake, area), NOT_TOLD, preferences, nowMs).phase !== 'none';
}

/** A subscriber who confirms during an earthquake is warned only if the shaking has not reached them yet. */
function confirmedInTime(
  alert: TrackedAlert,
  earthquake: Earthquake,
  { confirmedMs, position }: PublicSubscriber,
  nowMs: number,
): boolean {
  if (confirmedMs <= alert.raisedMs) return true;
  if (alert.end !== null) return false;
  const { countdown } = assess(earthquake, atPoint(position));
  // Without an arrival time, only a later detection shows that the earthquake is ongoing.
  return countdown === undefined ? confirmedMs <= alert.detectedMs : nowMs < countdown.deadlineMs;
}
