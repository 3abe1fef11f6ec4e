import { alertIdOf, type Severity, type TransitionKind } from './alert.ts';
import type { PausedAlert } from './continuation.ts';
import type { RecurrenceState } from './decide-recurrence.ts';
import type { RecordedStart } from './incident.ts';

/**
 * Log position of the reading that caused a transition: entry id and index within the entry. A subject's causes are all
 * in one shard, so they are totally ordered.
 */
export interface ReadingLogPosition {
  readonly entryMs: number;
  readonly entrySeq: number;
  readonly index: number;
}

/** State of the latest alert for one (rule, subject) pair. */
export interface AlertState {
  readonly alertId: string;
  readonly version: number;
  readonly active: boolean;
  /** True if an operator cancelled the alert; its condition may still hold. */
  readonly cancelled?: boolean | undefined;
  /** The severity at the cancellation. Absent in states that release 0.2.0 wrote. */
  readonly cancelledSeverity?: Severity | undefined;
  /** The start and the side at the cancellation, for the alert that follows if the condition worsens. */
  readonly cancelledStart?: RecordedStart | undefined;
  /** Set if maintenance cancelled the alert. */
  readonly paused?: PausedAlert | undefined;
  /** Event time of the raise. Absent if release 0.5.0 or earlier has written the state. */
  readonly beganUs?: number | undefined;
  /** Id of the incident's first alert. Absent if release 0.6.0 or earlier has written the state. */
  readonly incident?: string | undefined;
  /** Kept after the alert's end if another crossing may follow. Release 0.7.0 drops it, which breaks the chain. */
  readonly recurrence?: RecurrenceState | undefined;
  readonly cause: ReadingLogPosition;
}

export interface NextTransition {
  readonly alertId: string;
  readonly version: number;
  readonly state: AlertState;
}

/**
 * The alert state machine: `raised` starts a new alert at version 1 unless one is active, `updated` keeps it active,
 * and `cleared` or `cancelled` ends it.
 *
 * Returns undefined if the transition is invalid in the current state, or if its cause was already processed (log
 * replay after a crash).
 */
export function decideTransition(
  identity: { readonly rule: string; readonly subject: string; readonly at_us?: number },
  before: AlertState | undefined,
  kind: TransitionKind,
  cause: ReadingLogPosition,
): NextTransition | undefined {
  if (before !== undefined && compareCauses(cause, before.cause) <= 0) return undefined;
  if (kind === 'raised') {
    if (before?.active === true) return undefined;
    const { entryMs, entrySeq, index } = cause;
    const alertId = alertIdOf(identity.rule, identity.subject, `${entryMs}-${entrySeq}-${index}`);
    return { alertId, version: 1, state: { alertId, version: 1, active: true, ...beganField(identity.at_us), cause } };
  }
  if (before?.active !== true) return undefined;
  const version = before.version + 1;
  return {
    alertId: before.alertId,
    version,
    state: { alertId: before.alertId, version, active: kind === 'updated', ...beganField(before.beganUs), cause },
  };
}

/**
 * An operator's transition of an active alert. It keeps the previous cause, so the next detected transition still
 * applies. Returns undefined if the alert has ended.
 */
export function decideOperatorTransition(
  before: AlertState | undefined,
  kind: 'updated' | 'cancelled',
): NextTransition | undefined {
  if (before?.active !== true) return undefined;
  const version = before.version + 1;
  const { alertId, incident, recurrence, cause } = before;
  const state = { alertId, version, ...beganField(before.beganUs), ...(incident !== undefined && { incident }), cause };
  return {
    alertId,
    version,
    state:
      kind === 'updated'
        ? { ...state, active: true, ...(recurrence && { recurrence }) }
        : { ...state, active: false, cancelled: true },
  };
}

const beganField = (beganUs: number | undefined) => (beganUs === undefined ? {} : { beganUs });

/**
 * The event time at which a device's transition is published. A backlog can show a recovery from before its alert was
 * raised, and a worker that has taken the alert over does not know when that was.
 */
export const eventTimeUsOf = ({ state }: NextTransition, atUs: number): number => Math.max(atUs, state.beganUs ?? atUs);

function compareCauses(a: ReadingLogPosition, b: ReadingLogPosition): number {
  return a.entryMs - b.entryMs || a.entrySeq - b.entrySeq || a.index - b.index;
}
