/** What the notifier keeps of a recurrence. Each crossing continues from the one before. Times are Unix milliseconds. */
import { FIRST_GROUPED_CROSSING, type RecurrenceFields } from '../alerts/recurrence.ts';

interface CrossingChange extends RecurrenceFields {
  readonly decided_us: number;
  readonly acknowledged_by?: string | undefined;
  readonly acknowledged_until_us?: number | undefined;
}

export interface Unacknowledged {
  readonly sinceMs: number;
  readonly isExpiry: boolean;
  readonly isRelease?: boolean;
}

export interface TrackedRecurrence {
  readonly id: string;
  readonly crossing: number;
  readonly beganMs: number;
  readonly windowMs: number;
  /** Of the whole recurrence. Null if it is acknowledged until it ends. */
  readonly unacknowledged: Unacknowledged | null;
  /** Until when a mute, maintenance or silence has kept crossings from raising alerts. The window counts from then. */
  readonly unwatchedUntilMs?: number | undefined;
  /** When Telltale started, if the window would otherwise have ended before it had watched the value again. */
  readonly restartedMs?: number | undefined;
  /** When the alert became a new alarm. */
  readonly leftMs?: number | undefined;
}

export function trackRecurrence(change: CrossingChange, before?: TrackedRecurrence): TrackedRecurrence | undefined {
  const { recurrence: id, crossing = 0, first_crossing_us: beganUs = 0, recurrence_window_s: windowS = 0 } = change;
  if (id === undefined || crossing < FIRST_GROUPED_CROSSING)
    return before && { ...before, leftMs: before.leftMs ?? change.decided_us / 1000 };
  const unacknowledged = earlierOf(unacknowledgedAt(change), before);
  return { ...before, id, crossing, beganMs: beganUs / 1000, windowMs: windowS * 1000, unacknowledged };
}

/** Escalation still counts from when the previous crossing was unacknowledged. */
export function continueRecurrence(
  next: TrackedRecurrence,
  previous: TrackedRecurrence | undefined,
): TrackedRecurrence {
  return previous?.id === next.id ? { ...next, unacknowledged: earlierOf(next.unacknowledged, previous) } : next;
}

function unacknowledgedAt(change: CrossingChange): Unacknowledged | null {
  const own = change.acknowledged_by === undefined ? undefined : { until_us: change.acknowledged_until_us };
  const acknowledged = own ?? change.incident_acknowledged;
  if (acknowledged === undefined) return { sinceMs: change.decided_us / 1000, isExpiry: false };
  return acknowledged.until_us === undefined ? null : { sinceMs: acknowledged.until_us / 1000, isExpiry: true };
}

function earlierOf(now: Unacknowledged | null, before: TrackedRecurrence | undefined): Unacknowledged | null {
  const earlier = before?.unacknowledged;
  return earlier && now?.isExpiry === false && earlier.sinceMs <= now.sinceMs ? earlier : now;
}
