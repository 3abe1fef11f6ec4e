import type { Need } from './delivery-plan.ts';
import { isEnd, isNews, isSettled, type Delivery } from './delivery.ts';
import { isWorse, MAX_LAG_MS, type Snapshot, type TrackedAlert } from './tracked-alert.ts';

/** A machine gets every transition only while that delays the latest one by no more than this. */
const MAX_BACKLOG_MS = 1000;

/** The recipient has the message, or is about to. */
const isUnderWay = (delivery: Delivery): boolean => isSettled(delivery) || delivery.inFlightSinceMs !== undefined;

/** The recipient knows of the alert, or may. */
export const mayKnow = (history: readonly Delivery[]): boolean =>
  history.some((delivery) => isSettled(delivery) || delivery.arrived !== undefined);

/**
 * The next transition for a machine: the one after its last while it keeps up, otherwise the latest.
 *
 * @param firstVersion the first that it should get
 */
export function machineNeed(
  alert: TrackedAlert,
  history: readonly Delivery[],
  firstVersion: number,
  nowMs: number,
): Need | undefined {
  const { latest, recent } = alert;
  const news = history.filter((delivery) => isNews(delivery) && isSettled(delivery));
  const known = Math.max(
    0,
    ...(news.length > 0
      ? news.map(({ version }) => version)
      : history.filter(isSettled).map(({ sentVersion = 0 }) => sentVersion)),
  );
  if (known >= latest.version) return undefined;
  const inFlight = history.find((delivery) => isNews(delivery) && delivery.inFlightSinceMs !== undefined);
  const after = Math.max(known, firstVersion - 1, Math.min(inFlight?.version ?? 0, latest.version - 1));
  const backlog = recent.filter(({ version }) => version > after);
  const tookMs = history.findLast(({ lastAttempt }) => lastAttempt !== undefined)?.lastAttempt?.tookMs ?? 0;
  const [oldest = latest] = backlog;
  const keepsUp =
    backlog.length * tookMs <= MAX_BACKLOG_MS &&
    nowMs - oldest.decidedMs <= MAX_LAG_MS &&
    !history.some(({ version, attempts, state }) => version > known && attempts > 0 && state !== 'delivered');
  const next = keepsUp ? oldest : latest;
  const isStarted = sinceRevival(alert, history).some(
    (delivery) => delivery.arrived === 'yes' || (delivery === inFlight && delivery.version < next.version),
  );
  if (isEnd(next)) return endNeed(alert, isStarted);
  const isHigher = history.every((delivery) => !isUnderWay(delivery) || isWorse(next, delivery));
  return isStarted ? newsNeed(next, 'updated', isHigher ? 'worsened' : 'updated') : newsNeed(next, 'raised', 'raised');
}

/**
 * What a person should get: the start, a higher severity, a cancellation, and an all-clear if the route asks for it.
 *
 * @param firstVersion the first that the route matched
 */
export function personNeed(
  alert: TrackedAlert,
  history: readonly Delivery[],
  firstVersion: number,
  wantsAllClear: boolean,
): Need | undefined {
  const { latest, levelVersion } = alert;
  const informed = sinceRevival(alert, history).filter(isSettled);
  if (alert.end === null) {
    if (!informed.every((delivery) => isWorse(latest, delivery))) return undefined;
    const snapshot = { ...latest, version: Math.max(firstVersion, levelVersion) };
    return informed.length === 0 ? newsNeed(snapshot, 'raised', 'raised') : newsNeed(snapshot, 'updated', 'worsened');
  }
  if (informed.some((delivery) => isEnd(delivery) && delivery.version >= latest.version)) return undefined;
  if (latest.kind === 'cancelled') return mayKnow(history) ? endNeed(alert, true) : undefined;
  const isStarted = informed.length > 0 || history.some(({ arrived }) => arrived === 'yes');
  return !isStarted || wantsAllClear ? endNeed(alert, isStarted) : undefined;
}

/** The nth escalation or reminder since a version, unless the recipient has it. */
export function askNeed(
  { latest }: TrackedAlert,
  history: readonly Delivery[],
  ask: Pick<Need, 'version' | 'dueMs' | 'stepIndex'> & { purpose: 'escalation' | 'reminder'; step: number },
): Need | undefined {
  const { purpose, version, step } = ask;
  const isSent = history.some(
    (each) => each.purpose === purpose && each.version === version && each.step === step && isSettled(each),
  );
  const kind = version === 1 || !history.some(({ arrived }) => arrived === 'yes') ? 'raised' : 'updated';
  return isSent ? undefined : { ...ask, kind, severity: latest.severity, status: latest.status, reason: purpose };
}

function endNeed({ latest, peak }: TrackedAlert, isStarted: boolean): Need {
  if (latest.kind === 'cancelled') return newsNeed(latest, 'cancelled', 'cancelled');
  return isStarted
    ? newsNeed(latest, 'cleared', 'resolved')
    : newsNeed({ ...latest, severity: peak.severity }, 'cleared', 'missed');
}

export const newsNeed = (
  { version, severity, status }: Snapshot,
  kind: Need['kind'],
  reason: Need['reason'],
): Need => ({
  purpose: 'alert',
  version,
  kind,
  severity,
  status,
  reason,
});

/** A lost alert that is raised again starts anew for those who were sent its end. */
export function sinceRevival({ latest }: TrackedAlert, history: readonly Delivery[]): readonly Delivery[] {
  const ends = history.filter((each) => isEnd(each) && isSettled(each) && each.version < latest.version);
  const endedAt = Math.max(0, ...ends.map(({ version }) => version));
  return history.filter(({ version, sentVersion = version }) => sentVersion > endedAt);
}
