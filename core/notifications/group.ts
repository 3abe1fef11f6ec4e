/**
 * Alerts with one cause form a group, of which people hear once. Its messages are deliveries that name the cause, and
 * belong to whichever member carried them. Programs know nothing of groups. Times are Unix milliseconds.
 */
import { mutesAt } from '../detection/rules/active-hours.ts';
import { maintenanceAt } from '../detection/rules/maintenance.ts';
import type { Outage, OutageMember } from '../health/outage.ts';
import { heldUntilMs } from './delivery-plan.ts';
import { isStateUpdate, type Delivery } from './delivery.ts';
import type { NotificationLog } from './notification-log.ts';
import type { Unacknowledged } from './recurrence.ts';
import { overlapsZones } from './route-match.ts';
import type { RoutingConfig } from './routing.ts';
import type { TrackedAlert } from './tracked-alert.ts';

/** The health check that ends an outage comes first, so that a dead device's alarm follows the all-clear. */
const RELEASE_DELAY_MS = 15_000;
/** After a start, most sensors have reported within this time. */
const MIN_WATCHED_MS = 300_000;

/** A group, as one of its alerts sees it. */
export interface AlertGroup {
  readonly kind: 'outage' | 'recurrence';
  readonly id: string;
  /** Null while the group must not escalate or remind. */
  readonly unacknowledged: Unacknowledged | null;
  /** The group's acknowledgement also stops the escalations that this alert would have by itself, such as to a pager. */
  readonly silencesAlert: boolean;
  /** When the all-clear is due; Infinity while that is unknown. */
  readonly endsMs: number;
  /** If the alert lasts until then, it leaves the group and is sent by itself. */
  readonly releaseMs: number;
  /** The routes on which another rule's alert has taken the group's place, and will report the end. */
  readonly handedOverOn?: readonly string[];
}

export interface Groups {
  groupOf(alert: TrackedAlert): AlertGroup | undefined;
  /** The group's messages so far, on all routes. */
  messagesOf(cause: string): readonly Delivery[];
}

/** Whether the alert is about the silence that made its device a member. */
export function isCausedByOutage(alert: TrackedAlert, { silentSinceMs, backMs = Infinity }: OutageMember): boolean {
  const isSilence = alert.ruleKind === 'absence' && alert.raiseEvidence?.still_reporting !== true;
  return isSilence && alert.isPast !== true && alert.raisedMs >= silentSinceMs && alert.raisedMs <= backMs;
}

export function toOutageGroup(outage: Outage, member: OutageMember): AlertGroup {
  const { id, beganMs, withdrawnMs = beganMs, recoveredMs, endedMs = Infinity } = outage;
  const isAcknowledged = outage.acknowledgements.some(({ zones }) => overlapsZones(zones, member.zones));
  const isCauseGone = recoveredMs !== undefined || endedMs !== Infinity;
  return {
    kind: 'outage',
    id,
    unacknowledged:
      isAcknowledged || isCauseGone
        ? null
        : { sinceMs: withdrawnMs, isExpiry: false, isRelease: withdrawnMs > beganMs },
    silencesAlert: isAcknowledged,
    endsMs: endedMs,
    releaseMs: (member.releaseMs ?? endedMs) + RELEASE_DELAY_MS,
  };
}

/** @param last the newest alert about the same value */
export function toRecurrenceGroup(alert: TrackedAlert, last: TrackedAlert): AlertGroup | undefined {
  if (alert.recurrence === undefined) return undefined;
  const { id, unacknowledged, windowMs, leftMs = Infinity } = alert.recurrence;
  const { unwatchedUntilMs = 0, restartedMs = 0 } = last.recurrence ?? {};
  const isBrokenOff = alert.end === 'lost' || alert.latest.kind === 'cancelled';
  return {
    kind: 'recurrence',
    id,
    unacknowledged,
    silencesAlert: false,
    endsMs: last.end === null ? Infinity : Math.max(last.latest.decidedMs, unwatchedUntilMs, restartedMs) + windowMs,
    releaseMs: Math.min(leftMs, alert.raisedMs + windowMs, isBrokenOff ? alert.latest.decidedMs : Infinity),
  };
}

/**
 * Records a mute, maintenance, silence or Telltale's own downtime between crossings, which say nothing about the value.
 * Returns `last` if nothing has changed.
 */
export function noteUnwatched(
  last: TrackedAlert,
  { mutes, maintenance }: RoutingConfig,
  isSilent: boolean,
  { nowMs, resumedMs }: { readonly nowMs: number; readonly resumedMs: number },
): TrackedAlert {
  const { recurrence, rule, subject, end, latest } = last;
  if (recurrence === undefined || end === null) return last;
  const { unwatchedUntilMs: knownMs = 0 } = recurrence;
  const unwatchedUntilMs = Math.max(
    // It may have been ended early.
    Math.min(knownMs, nowMs),
    isSilent ? heldUntilMs(nowMs) : 0,
    (maintenanceAt(maintenance, subject, nowMs * 1000)?.untilUs ?? 0) / 1000,
    ...mutesAt(mutes.get(rule) ?? [], subject, nowMs).map(({ until }) => Date.parse(until)),
  );
  const quietSinceMs = Math.max(latest.decidedMs, knownMs, recurrence.restartedMs ?? 0);
  const isEndUnseen = quietSinceMs < resumedMs && quietSinceMs + recurrence.windowMs < resumedMs + MIN_WATCHED_MS;
  if (unwatchedUntilMs === knownMs && !isEndUnseen) return last;
  const restartedMs = isEndUnseen ? resumedMs : recurrence.restartedMs;
  return { ...last, recurrence: { ...recurrence, unwatchedUntilMs, restartedMs } };
}

export const isGroupEnd = ({ reason }: Pick<Delivery, 'reason'>): boolean =>
  reason === 'resolved' || reason === 'missed';

/**
 * Deliveries with the same key leave as one message if they are due together: those that the storm limit has held, and
 * their reminders and escalations to people. So do all calls, unless they have reached different numbers.
 */
export function sharedMessageKeyOf(
  delivery: Delivery,
  progress: NotificationLog['progress'],
  { channels }: RoutingConfig,
): string | undefined {
  const { alert, route, channel, recipient, addresses, purpose, cause } = delivery;
  if (channels.get(channel)?.isCall === true) return JSON.stringify([route, addresses?.accepted ?? []]);
  const start = progress[alert]?.routes[route ?? '']?.[cause === undefined ? 'grouping' : 'groupStart'];
  const followsSummary = typeof start?.untilMs === 'number' && channels.get(channel)?.isMachine === false;
  const isShared = isStateUpdate(delivery) ? purpose === 'summary' : followsSummary;
  return isShared ? JSON.stringify([route, recipient, addresses, purpose]) : undefined;
}
