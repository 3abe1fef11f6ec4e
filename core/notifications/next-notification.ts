import { isRecoveryInMaintenance } from '../alerts/continuation.ts';
import type { RequiredNotification } from './delivery-plan.ts';
import { isAlertEndNotification, isStateUpdate, isDeliverySettled, type Delivery } from './delivery.ts';
import { isSeverityAtLeast } from './route-match.ts';
import {
  isMoreSevere,
  MAX_RECEIVER_LAG_MS,
  namesSilence,
  type TrackedAlertVersion,
  type TrackedAlert,
} from './tracked-alert.ts';

/** A machine receiver gets every transition only while the backlog delays the latest one by at most this long. */
const MAX_BACKLOG_MS = 1000;

/** Whether the delivery is settled or in flight. */
const isUnderWay = (delivery: Delivery): boolean =>
  isDeliverySettled(delivery) || delivery.inFlightSinceMs !== undefined;

/** Whether any of these deliveries reached the recipient, or may have. */
export const mayHaveBeenNotified = (history: readonly Delivery[]): boolean =>
  history.some((delivery) => isDeliverySettled(delivery) || delivery.arrived !== undefined);

/**
 * The next transition for a machine receiver: the next in sequence while it keeps up, otherwise the latest.
 *
 * @param firstVersion the earliest version to send
 */
export function nextNotificationForIntegration(
  alert: TrackedAlert,
  history: readonly Delivery[],
  firstVersion: number,
  nowMs: number,
): RequiredNotification | undefined {
  const { latest, recent } = alert;
  const updates = history.filter((delivery) => isStateUpdate(delivery) && isDeliverySettled(delivery));
  const known = Math.max(
    0,
    ...(updates.length > 0
      ? updates.map(({ version }) => version)
      : history.filter(isDeliverySettled).map(({ sentVersion = 0 }) => sentVersion)),
  );
  if (known >= latest.version) return undefined;
  const inFlight = history.find((delivery) => isStateUpdate(delivery) && delivery.inFlightSinceMs !== undefined);
  const after = Math.max(known, firstVersion - 1, Math.min(inFlight?.version ?? 0, latest.version - 1));
  const backlog = recent.filter(({ version }) => version > after);
  const tookMs = history.findLast(({ lastAttempt }) => lastAttempt !== undefined)?.lastAttempt?.tookMs ?? 0;
  const [oldest = latest] = backlog;
  const keepsUp =
    backlog.length * tookMs <= MAX_BACKLOG_MS &&
    nowMs - oldest.decidedMs <= MAX_RECEIVER_LAG_MS &&
    !history.some(({ version, attempts, state }) => version > known && attempts > 0 && state !== 'delivered');
  const next = keepsUp ? oldest : latest;
  const isStarted = deliveriesSinceLastAllClear(alert, history).some(
    (delivery) => delivery.arrived === 'yes' || (delivery === inFlight && delivery.version < next.version),
  );
  if (isAlertEndNotification(next)) return endNotification(alert, isStarted || isRecoveryInMaintenance(latest));
  const isHigher = history.every((delivery) => !isUnderWay(delivery) || isMoreSevere(next, delivery));
  return isStarted
    ? alertStateNotification(next, 'updated', isHigher ? 'worsened' : 'updated')
    : alertStateNotification(next, 'raised', 'raised');
}

/**
 * The next notification for a person: the start, a higher severity, a cancellation, or an all-clear if the route sends
 * them.
 *
 * @param firstVersion the first version that the route matched
 * @param knowsPredecessor the person was notified of an alert that this one has taken over
 */
export function nextNotificationForPerson(
  alert: TrackedAlert,
  history: readonly Delivery[],
  firstVersion: number,
  wantsAllClear: boolean,
  knowsPredecessor = false,
): RequiredNotification | undefined {
  if (alert.end === null) return nextWhileActive(alert, history, firstVersion, knowsPredecessor);
  return nextAfterEnd(alert, history, wantsAllClear, knowsPredecessor);
}

function nextWhileActive(
  alert: TrackedAlert,
  history: readonly Delivery[],
  firstVersion: number,
  knowsPredecessor: boolean,
): RequiredNotification | undefined {
  const { latest, levelVersion, unacknowledged } = alert;
  const settled = deliveriesSinceLastAllClear(alert, history).filter(isDeliverySettled);
  const hasNews = settled.every((delivery) => isWorseThanDelivered(alert, delivery)) || hasMissedPeak(alert, settled);
  if (!hasNews) return undefined;
  const snapshot = { ...latest, version: Math.max(firstVersion, levelVersion) };
  if (settled.length > 0) return alertStateNotification(snapshot, 'updated', 'worsened');
  const raised = alertStateNotification(snapshot, 'raised', 'raised');
  if (!continuesKnownAlert(alert, knowsPredecessor)) return raised;
  // People know of the alert from before the maintenance or handover, and are told again only once it is unacknowledged.
  if (unacknowledged === null) return undefined;
  return { ...raised, dueMs: unacknowledged.sinceMs };
}

function nextAfterEnd(
  alert: TrackedAlert,
  history: readonly Delivery[],
  wantsAllClear: boolean,
  knowsPredecessor: boolean,
): RequiredNotification | undefined {
  const { latest } = alert;
  const settled = deliveriesSinceLastAllClear(alert, history).filter(isDeliverySettled);
  const knowsEnd = settled.some((delivery) => isAlertEndNotification(delivery) && delivery.version >= latest.version);
  if (knowsEnd) return undefined;
  if (latest.kind === 'cancelled') {
    const mayKnowAlert = knowsPredecessor || mayHaveBeenNotified(history);
    return mayKnowAlert ? endNotification(alert, true) : undefined;
  }
  const knowsAlert =
    continuesKnownAlert(alert, knowsPredecessor) ||
    settled.length > 0 ||
    history.some(({ arrived }) => arrived === 'yes');
  // A person who has missed the whole alert is told of it, even if the route sends no all-clears.
  if (!knowsAlert) return endNotification(alert, false);
  return wantsAllClear ? endNotification(alert, true) : undefined;
}

const continuesKnownAlert = ({ latest }: TrackedAlert, knowsPredecessor: boolean): boolean =>
  knowsPredecessor || latest.evidence.continues !== undefined;

/** An alert that names a silence can also get worse at the same severity. */
function isWorseThanDelivered({ latest, levelVersion }: TrackedAlert, delivery: Delivery): boolean {
  if (isMoreSevere(latest, delivery)) return true;
  return namesSilence(latest.evidence) && (delivery.sentVersion ?? delivery.version) < levelVersion;
}

/** Whether the severity rose and fell again since the last message, as when a backlog is evaluated at once. */
const hasMissedPeak = ({ peak, latest }: TrackedAlert, settled: readonly Delivery[]): boolean =>
  !isSeverityAtLeast(latest.severity, peak.severity) &&
  settled.every((each) => isMoreSevere(peak, each) && Math.max(each.version, each.sentVersion ?? 0) < peak.version);

export interface FollowUpRequest extends Pick<RequiredNotification, 'version' | 'dueMs' | 'stepIndex'> {
  readonly purpose: 'escalation' | 'reminder';
  readonly step: number;
}

/** The nth escalation or reminder since a version; undefined if it was already delivered. */
export function nextEscalationOrReminder(
  { latest }: TrackedAlert,
  history: readonly Delivery[],
  request: FollowUpRequest,
): RequiredNotification | undefined {
  const { purpose, version, step } = request;
  const isSent = history.some(
    (each) => each.purpose === purpose && each.version === version && each.step === step && isDeliverySettled(each),
  );
  const kind = version === 1 || !history.some(({ arrived }) => arrived === 'yes') ? 'raised' : 'updated';
  return isSent ? undefined : { ...request, kind, severity: latest.severity, status: latest.status, reason: purpose };
}

function endNotification({ latest, peak }: TrackedAlert, isStarted: boolean): RequiredNotification {
  if (latest.kind === 'cancelled') return alertStateNotification(latest, 'cancelled', 'cancelled');
  return isStarted
    ? alertStateNotification(latest, 'cleared', 'resolved')
    : alertStateNotification({ ...latest, severity: peak.severity }, 'cleared', 'missed');
}

export const alertStateNotification = (
  { version, severity, status }: TrackedAlertVersion,
  kind: RequiredNotification['kind'],
  reason: RequiredNotification['reason'],
): RequiredNotification => ({
  purpose: 'alert',
  version,
  kind,
  severity,
  status,
  reason,
});

/** The deliveries since the last end notification, so that a lost alert that is raised again counts as new. */
export function deliveriesSinceLastAllClear(
  { latest }: TrackedAlert,
  history: readonly Delivery[],
): readonly Delivery[] {
  const ends = history.filter(
    (each) => isAlertEndNotification(each) && isDeliverySettled(each) && each.version < latest.version,
  );
  const endedAt = Math.max(0, ...ends.map(({ version }) => version));
  return history.filter(({ version, sentVersion = version }) => sentVersion > endedAt);
}
