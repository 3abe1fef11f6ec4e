/** What the alert log appends for a transition that detection requests, given what it already has of that alert. */
import { isSeverityAtLeast } from '../notifications/route-match.ts';
import { decideTransition, type AlertState, type NextTransition, type ReadingLogPosition } from './alert-state.ts';
import type { Evidence, Severity, TransitionKind } from './alert.ts';
import {
  acknowledgementFields,
  asContinuation,
  inheritAcknowledgement,
  pausedAlertSchema,
  type PausedAlert,
} from './continuation.ts';
import { endReasonField, inheritStart, linkTo, recordedStartOf, type IncidentFields } from './incident.ts';
import { accumulateEvidence } from './warned-area.ts';
import type { Position } from '../geo/position.ts';

interface RequestedVersion extends IncidentFields {
  readonly rule: string;
  readonly rule_kind: string;
  readonly subject: string;
  readonly kind: TransitionKind;
  readonly severity: Severity;
  readonly at_us: number;
  readonly actor: string;
  readonly position: Position | null;
  readonly zones: readonly string[];
  readonly evidence: Evidence;
}

type PublishedVersion = PausedAlert & Pick<RequestedVersion, 'kind' | 'zones' | 'follows'>;

export interface DetectedTransition<Version extends RequestedVersion> {
  readonly cause: ReadingLogPosition;
  readonly transition: Version;
  /** The subject names one event, not a device whose condition can recur. */
  readonly isSingleEvent?: boolean;
  /** Maintenance cancels the alert, or its end raises it again. */
  readonly isByMaintenance?: boolean;
}

interface KnownAlert {
  readonly state: AlertState | undefined;
  /** The last version of the same rule and subject, if the log still has it. */
  readonly last: PublishedVersion | undefined;
  /** The alert of another rule that this one takes over. */
  readonly replaced: PublishedVersion | undefined;
}

/** Returns undefined if the request does not apply to the alert's state. */
export function decideDetectedTransition<Version extends RequestedVersion>(
  { cause, transition: given, isSingleEvent, isByMaintenance }: DetectedTransition<Version>,
  known: KnownAlert,
  nowUs: number,
): { readonly next: NextTransition; readonly transition: Version } | undefined {
  const { state, last } = known;
  // An alert that an operator cancelled is raised again as a new alert if its severity increases.
  const exceedsCancelled =
    state?.cancelled === true &&
    given.kind === 'updated' &&
    !isSeverityAtLeast(state.cancelledSeverity ?? last?.severity ?? 'Extreme', given.severity);
  // After an outage, the complete replay of an event can outlast the provisional one that has cleared its alert.
  const cleared = isSingleEvent === true && last?.kind === 'cleared' ? last : undefined;
  if (cleared !== undefined && isSeverityAtLeast(cleared.severity, given.severity)) return undefined;
  const exceedsCleared = cleared !== undefined && given.kind === 'updated';
  const transition = exceedsCancelled || exceedsCleared ? { ...given, kind: 'raised' as const } : given;
  const next = decideTransition(transition, state, transition.kind, cause);
  if (next === undefined) return undefined;

  const decided =
    transition.kind === 'raised'
      ? completeRaise({ ...transition, incident: next.alertId }, known, { exceedsCancelled, isByMaintenance }, nowUs)
      : completeLaterVersion({ ...transition, incident: state?.incident ?? next.alertId }, last, nowUs);
  const isPaused = isByMaintenance === true && transition.kind !== 'raised' && last !== undefined;
  const paused = isPaused ? pausedAlertSchema.parse({ ...last, incident: decided.incident }) : undefined;
  return { next: { ...next, state: { ...next.state, paused, incident: decided.incident } }, transition: decided };
}

/** The one place that finds a live alert's predecessor: one that an operator or maintenance cancelled, or that it takes over. */
function completeRaise<Version extends RequestedVersion>(
  transition: Version,
  { state, replaced }: KnownAlert,
  { exceedsCancelled, isByMaintenance }: { exceedsCancelled: boolean; isByMaintenance: boolean | undefined },
  nowUs: number,
): Version {
  const cancelled = exceedsCancelled ? state : undefined;
  const raise = withEarlierVersion(transition, undefined, nowUs, cancelled?.alertId);
  if (cancelled !== undefined) {
    const evidence = { ...raise.evidence, ...recordedStartOf(cancelled.cancelledStart) };
    return { ...raise, evidence, ...linkTo({ alert_id: cancelled.alertId, incident: cancelled.incident }) };
  }
  if (isByMaintenance === true && state?.paused !== undefined) return asContinuation(raise, state.paused, nowUs);
  if (replaced === undefined) return raise;
  return {
    ...raise,
    ...linkTo(replaced),
    ...inheritAcknowledgement(replaced, raise.severity, nowUs),
    evidence: inheritStart(raise.evidence, replaced.evidence),
  };
}

function completeLaterVersion<Version extends RequestedVersion>(
  transition: Version,
  before: PublishedVersion | undefined,
  nowUs: number,
): Version {
  const version = withEarlierVersion(transition, before, nowUs, undefined);
  return {
    ...version,
    ...keptAcknowledgement(transition, before),
    ...(before?.follows !== undefined && { follows: before.follows }),
    ...endReasonField(version),
    evidence: { ...version.evidence, ...recordedStartOf(before?.evidence) },
  };
}

/**
 * Adds what an alert never loses: its warned area and the severity of that warning, a quorum's zones, and the alert that
 * it continues.
 *
 * @param cancelledId the cancelled alert that this version raises again
 */
function withEarlierVersion<Version extends RequestedVersion>(
  transition: Version,
  before: PublishedVersion | undefined,
  nowUs: number,
  cancelledId: string | undefined,
): Version {
  const evidence = accumulateEvidence(transition, before?.evidence, nowUs, cancelledId);
  const keepsSeverity =
    before?.evidence.shaking !== undefined && isSeverityAtLeast(before.severity, transition.severity);
  // The request lists only the zones that its triggers had when they fired. Keep those of earlier versions too.
  const zones =
    transition.rule_kind === 'quorum'
      ? [...new Set([...transition.zones, ...(before?.zones ?? [])])].sort()
      : transition.zones;
  const continues = before?.evidence.continues;
  return {
    ...transition,
    severity: keepsSeverity ? before.severity : transition.severity,
    evidence: continues ? { ...evidence, continues } : evidence,
    zones,
  };
}

/** A higher severity needs a new acknowledgement. */
function keptAcknowledgement({ kind, severity }: RequestedVersion, before: PublishedVersion | undefined) {
  if (before === undefined || (kind === 'updated' && !isSeverityAtLeast(before.severity, severity))) return {};
  return acknowledgementFields(before.acknowledged_by, before.acknowledged_until_us);
}
