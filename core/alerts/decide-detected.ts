/** What the alert log appends for a transition that detection requests, given what it already has of that alert. */
import { isSeverityAtLeast } from '../notifications/route-match.ts';
import { decideTransition, type AlertState, type NextTransition, type ReadingLogPosition } from './alert-state.ts';
import type { TransitionKind } from './alert.ts';
import {
  acknowledgementFields,
  asContinuation,
  inheritAcknowledgement,
  pausedAlertSchema,
  type PausedAlert,
} from './continuation.ts';
import { decideRecurrence, DEFAULT_RECURRENCE_WINDOW_S, type Crossing } from './decide-recurrence.ts';
import { endReasonField, inheritStart, linkTo, recordedStartOf } from './incident.ts';
import { accumulateEvidence } from './warned-area.ts';
import type { Position } from '../geo/position.ts';

interface RequestedVersion extends Crossing {
  readonly rule: string;
  readonly subject: string;
  readonly kind: TransitionKind;
  readonly actor: string;
  readonly position: Position | null;
  readonly zones: readonly string[];
}

type PublishedVersion = PausedAlert &
  Pick<RequestedVersion, 'kind' | 'zones' | 'follows' | 'at_us'> & { readonly decided_us: number };

export interface DetectedTransition<Version extends RequestedVersion> {
  readonly cause: ReadingLogPosition;
  readonly transition: Version;
  /** The subject names one event, not a device whose condition can recur. */
  readonly isSingleEvent?: boolean;
  /** Maintenance cancels the alert, or its end raises it again. */
  readonly isByMaintenance?: boolean;
  /** A mute or schedule has delayed the raise. */
  readonly wasHeld?: boolean;
  /** When the device last got new hardware. */
  readonly replacedUs?: number;
}

interface KnownAlert {
  readonly state: AlertState | undefined;
  /** The last version of the same rule and subject, if the log still has it. */
  readonly previous: PublishedVersion | undefined;
  /** The alert of another rule that this one takes over. */
  readonly replaced: PublishedVersion | undefined;
}

/** How a request relates to an earlier end of its alert. */
type RequestCase =
  | 'ordinary'
  /** The severity has increased since an operator cancelled the alert, so it is raised again as a new alert. */
  | 'exceeds-cancelled'
  /** The event is more severe than its cleared alert said, so it is raised again. */
  | 'exceeds-cleared'
  /** The event's cleared alert was at least as severe. */
  | 'covered-by-cleared';

function classifyRequest(
  { transition: { kind, severity }, isSingleEvent }: DetectedTransition<RequestedVersion>,
  { state, previous }: KnownAlert,
): RequestCase {
  // After an outage, the complete replay of an event can outlast the provisional one that has cleared its alert.
  const isClearedEvent = isSingleEvent === true && previous?.kind === 'cleared';
  if (isClearedEvent && isSeverityAtLeast(previous.severity, severity)) return 'covered-by-cleared';
  if (kind !== 'updated') return 'ordinary';
  if (state?.cancelled === true) {
    const cancelledSeverity = state.cancelledSeverity ?? previous?.severity ?? 'Extreme';
    if (!isSeverityAtLeast(cancelledSeverity, severity)) return 'exceeds-cancelled';
  }
  return isClearedEvent ? 'exceeds-cleared' : 'ordinary';
}

/** Returns undefined if the request does not apply to the alert's state. */
export function decideDetectedTransition<Version extends RequestedVersion>(
  request: DetectedTransition<Version>,
  known: KnownAlert,
  nowUs: number,
  windowS = DEFAULT_RECURRENCE_WINDOW_S,
): { readonly next: NextTransition; readonly transition: Version } | undefined {
  const { cause, isByMaintenance = false, replacedUs } = request;
  const { state, previous } = known;
  const requestCase = classifyRequest(request, known);
  if (requestCase === 'covered-by-cleared') return undefined;
  const isRaisedAgain = requestCase !== 'ordinary';
  const transition = isRaisedAgain ? { ...request.transition, kind: 'raised' as const } : request.transition;
  const next = decideTransition(transition, state, transition.kind, cause);
  if (next === undefined) return undefined;

  const isRaise = transition.kind === 'raised';
  const decided = isRaise
    ? completeRaise({ ...transition, incident: next.alertId }, known, { requestCase, isByMaintenance }, nowUs)
    : completeLaterVersion({ ...transition, incident: state?.incident ?? next.alertId }, previous, nowUs);
  const { incident } = decided;
  const isPausedByMaintenance = isByMaintenance && !isRaise && previous !== undefined;
  const paused = isPausedByMaintenance ? pausedAlertSchema.parse({ ...previous, incident }) : undefined;
  const { alertId, beganUs = decided.at_us } = next.state;
  // What has outlasted a mute is news, and no further crossing.
  const before = request.wasHeld === true ? undefined : state?.recurrence;
  const context = { alertId, beganUs, before, previous, windowS, nowUs, replacedUs };
  const { state: recurrence, fields } = decideRecurrence(decided, context);
  return {
    next: { ...next, state: { ...next.state, paused, incident, recurrence } },
    transition: { ...decided, ...fields },
  };
}

/** The one place that finds a live alert's predecessor: one that an operator or maintenance cancelled, or that it takes over. */
function completeRaise<Version extends RequestedVersion>(
  transition: Version,
  { state, replaced }: KnownAlert,
  { requestCase, isByMaintenance }: { readonly requestCase: RequestCase; readonly isByMaintenance: boolean },
  nowUs: number,
): Version {
  const cancelled = requestCase === 'exceeds-cancelled' ? state : undefined;
  const raise = withEarlierVersion(transition, undefined, nowUs, cancelled?.alertId);
  if (cancelled !== undefined) {
    const evidence = { ...raise.evidence, ...recordedStartOf(cancelled.cancelledStart) };
    return { ...raise, evidence, ...linkTo({ alert_id: cancelled.alertId, incident: cancelled.incident }) };
  }
  if (isByMaintenance && state?.paused !== undefined) return asContinuation(raise, state.paused, nowUs);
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
  previous: PublishedVersion | undefined,
  nowUs: number,
): Version {
  const version = withEarlierVersion(transition, previous, nowUs, undefined);
  return {
    ...version,
    ...keptAcknowledgement(transition, previous),
    ...(previous?.follows !== undefined && { follows: previous.follows }),
    ...endReasonField(version),
    evidence: { ...version.evidence, ...recordedStartOf(previous?.evidence) },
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
  previous: PublishedVersion | undefined,
  nowUs: number,
  cancelledId: string | undefined,
): Version {
  const evidence = accumulateEvidence(transition, previous?.evidence, nowUs, cancelledId);
  const keepsSeverity =
    previous?.evidence.shaking !== undefined && isSeverityAtLeast(previous.severity, transition.severity);
  // The request lists only the zones that its triggers had when they fired. Keep those of earlier versions too.
  const zones =
    transition.rule_kind === 'quorum'
      ? [...new Set([...transition.zones, ...(previous?.zones ?? [])])].sort()
      : transition.zones;
  const continues = previous?.evidence.continues;
  return {
    ...transition,
    severity: keepsSeverity ? previous.severity : transition.severity,
    evidence: continues ? { ...evidence, continues } : evidence,
    zones,
  };
}

/** A higher severity needs a new acknowledgement. */
function keptAcknowledgement({ kind, severity }: RequestedVersion, previous: PublishedVersion | undefined) {
  if (previous === undefined) return {};
  const isMoreSevere = kind === 'updated' && !isSeverityAtLeast(previous.severity, severity);
  if (isMoreSevere) return {};
  return acknowledgementFields(previous.acknowledged_by, previous.acknowledged_until_us);
}
