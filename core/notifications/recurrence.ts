/** What the notifier keeps of a recurrence. Each crossing continues from the one before. Times are Unix milliseconds. */
import { FIRST_GROUPED_CROSSING } from '../alerts/recurrence.ts';
import type { Unacknowledged } from './group.ts';
import type { AlertChange, TrackedAlert } from './tracked-alert.ts';

export interface TrackedRecurrence {
  readonly id: string;
  readonly crossing: number;
  readonly beganMs: number;
  readonly windowMs: number;
  /** Of the whole recurrence. Null if it is acknowledged until it ends. */
  readonly unacknowledged: Unacknowledged | null;
  /** When the alert became a new alarm. */
  readonly leftMs?: number | undefined;
}

export function trackRecurrence(change: AlertChange, before?: TrackedRecurrence): TrackedRecurrence | undefined {
  const { recurrence: id, crossing = 0, first_crossing_us: beganUs = 0, recurrence_window_s: windowS = 0 } = change;
  if (id === undefined || crossing < FIRST_GROUPED_CROSSING)
    return before && { ...before, leftMs: before.leftMs ?? change.decided_us / 1000 };
  const unacknowledged = earlierOf(unacknowledgedAt(change), before);
  return { ...before, id, crossing, beganMs: beganUs / 1000, windowMs: windowS * 1000, unacknowledged };
}

/** Escalation still counts from when the previous crossing was unacknowledged. */
export function continueRecurrence(next: TrackedAlert, previous: TrackedAlert | undefined): TrackedAlert {
  const { recurrence } = next;
  if (recurrence === undefined || previous?.recurrence?.id !== recurrence.id) return next;
  const unacknowledged = earlierOf(recurrence.unacknowledged, previous.recurrence);
  return { ...next, recurrence: { ...recurrence, unacknowledged } };
}

function unacknowledgedAt(change: AlertChange): Unacknowledged | null {
  const own = change.acknowledged_by === undefined ? undefined : { until_us: change.acknowledged_until_us };
  const acknowledged = own ?? change.incident_acknowledged;
  if (acknowledged === undefined) return { sinceMs: change.decided_us / 1000, isExpiry: false };
  return acknowledged.until_us === undefined ? null : { sinceMs: acknowledged.until_us / 1000, isExpiry: true };
}

function earlierOf(now: Unacknowledged | null, before: TrackedRecurrence | undefined): Unacknowledged | null {
  const earlier = before?.unacknowledged;
  return earlier && now?.isExpiry === false && earlier.sinceMs <= now.sinceMs ? earlier : now;
}
