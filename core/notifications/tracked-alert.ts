import type { CapStatus, EndReason, Evidence, Severity, TransitionKind } from '../alerts/alert.ts';
import { isRecoveryInMaintenance } from '../alerts/continuation.ts';
import { isLateDetection } from '../alerts/detection-delay.ts';
import { endCauseOf, endReasonOf, type AlertEndCause } from '../alerts/end-cause.ts';
import { isLocatedAtDevice } from '../alerts/follows-device.ts';
import { isNewerVersion } from '../alerts/newer-version.ts';
import type { RecurrenceFields } from '../alerts/recurrence.ts';
import type { ZonedAlert } from '../alerts/warned-area.ts';
import type { Position } from '../geo/position.ts';
import { trackRecurrence, type TrackedRecurrence } from './recurrence.ts';
import { isSeverityAtLeast } from './route-match.ts';

export interface AlertChange extends RecurrenceFields {
  readonly alert_id: string;
  readonly rule: string;
  readonly rule_kind: string;
  readonly subject: string;
  readonly version: number;
  readonly kind: TransitionKind;
  readonly severity: Severity;
  readonly status: CapStatus;
  readonly headline: string;
  readonly at_us: number;
  readonly decided_us: number;
  readonly actor: string;
  readonly acknowledged_by?: string | undefined;
  readonly acknowledged_until_us?: number | undefined;
  readonly note?: string | undefined;
  readonly incident?: string | undefined;
  readonly follows?: string | undefined;
  readonly end_reason?: EndReason | undefined;
  readonly position: Position | null;
  readonly zones: readonly string[];
  readonly evidence: Evidence;
  /** True if the alert had already ended when its readings arrived. */
  readonly past?: boolean | undefined;
}

/** An alert at one version. Times are Unix milliseconds. */
export interface TrackedAlertVersion {
  readonly version: number;
  readonly kind: TransitionKind;
  readonly severity: Severity;
  readonly status: CapStatus;
  readonly actor: string;
  /** Event time. */
  readonly atMs: number;
  readonly decidedMs: number;
  /** Every zone that the alert has touched so far. */
  readonly zones: readonly string[];
  /** The newest evidence that has readings, with the newest estimate of shaking. */
  readonly evidence: Evidence;
  readonly acknowledged: { readonly by: string; readonly atMs: number; readonly untilMs: number | null } | null;
  readonly note: string | null;
}

export interface TrackedAlert {
  readonly id: string;
  readonly rule: string;
  readonly ruleKind: string;
  readonly subject: string;
  readonly headline: string;
  readonly position: Position | null;
  readonly beganMs: number;
  readonly raisedMs: number;
  /** How old the newest reading was when it raised the alert; absent if detection was on time. */
  readonly detectionDelayMs?: number | undefined;
  /** Sort key among the alerts of one rule and subject: `raisedMs`, unless the clock went backwards. */
  readonly order: number;
  /** Time of the latest transition made by detection rather than an operator. */
  readonly detectedMs: number;
  readonly latest: TrackedAlertVersion;
  /** Recent earlier versions, oldest first, for machines that get every transition. */
  readonly recent: readonly TrackedAlertVersion[];
  /** Evidence of the transition that raised a single-device alert, if it was seen. */
  readonly raiseEvidence?: Evidence | undefined;
  /** The first version with the highest severity. */
  readonly peak: TrackedAlertVersion;
  /** The version since which severity and status have not changed, and no probe has gone silent. */
  readonly levelVersion: number;
  /**
   * Since when the alert is unacknowledged (in the future for an acknowledgement that will expire); null if
   * acknowledged until it ends.
   */
  readonly unacknowledged: {
    readonly version: number;
    readonly sinceMs: number;
    readonly isExpiry: boolean;
    /** True if `version` removed an acknowledgement without reaching a new peak severity. */
    readonly isRelease?: boolean;
  } | null;
  readonly end: AlertEndCause | null;
  /** Id of the incident's first alert; undefined until the transition that raised this one is known. */
  readonly incident?: string | undefined;
  /** These two are as the transitions record them, which those of releases before 0.7.0 do not. */
  readonly follows?: string | undefined;
  readonly endReason?: EndReason | undefined;
  /** Set from the third crossing on. */
  readonly recurrence?: TrackedRecurrence | undefined;
  /** Ids of the alerts that this one has taken over. */
  readonly predecessors?: readonly string[] | undefined;
  /** The rule whose alert has taken this one over. */
  readonly replacedBy?: string | undefined;
  /** The rule whose wider limit allows the value, if moving to it has cancelled the alert. */
  readonly allowedBy?: string | undefined;
  /** True if the alert was never live: it had ended when its readings arrived, or it ended during maintenance. */
  readonly isPast?: boolean | undefined;
  /** True for an actual earthquake that was seen while active. Public subscribers are notified of it. */
  readonly isPublic?: boolean | undefined;
}

/** A receiver that lags further behind than this gets only the latest version. */
export const MAX_RECEIVER_LAG_MS = 10_000;
const MAX_RECENT = 64;

/** Applies a transition to the tracked alert. Returns `before` unchanged for a duplicate. */
export function applyAlertChange(before: TrackedAlert | undefined, change: AlertChange): TrackedAlert {
  if (before === undefined) return startTracking(change);
  const previous = before.latest;
  const isNew = isNewerVersion(
    { version: change.version, publishedMs: change.decided_us / 1000 },
    { version: previous.version, publishedMs: previous.decidedMs },
  );
  // Detection can raise a lost alert again, with the same id.
  if (!isNew || (before.end !== null && before.end !== 'lost')) return before;
  // A restored alert log reuses version numbers, but receivers must see them increase.
  const latest = { ...toSnapshot(change, previous), version: Math.max(change.version, previous.version + 1) };
  const end = endCauseOf(change);
  const hasNewProbe = latest.evidence.silent_metrics?.some(
    ({ metric }) => !previous.evidence.silent_metrics?.some((each) => each.metric === metric),
  );
  const hasGoneOffline = latest.evidence.offline_since_us !== undefined && previous.evidence.still_reporting === true;
  const isSameLevel =
    latest.severity === previous.severity && latest.status === previous.status && !hasNewProbe && !hasGoneOffline;
  const isAcknowledgementChanged =
    change.actor !== 'detection' || (latest.acknowledged === null) !== (previous.acknowledged === null);
  const isRelease = previous.acknowledged !== null && !isMoreSevere(latest, before.peak);
  return {
    ...before,
    position:
      (change.kind === 'updated' && isLocatedAtDevice(before.ruleKind) ? change.position : null) ?? before.position,
    detectedMs: change.actor === 'detection' ? latest.decidedMs : before.detectedMs,
    latest,
    recent: [...before.recent, previous]
      .filter(({ decidedMs }) => decidedMs >= latest.decidedMs - MAX_RECEIVER_LAG_MS)
      .slice(-MAX_RECENT),
    peak: end === null && isMoreSevere(latest, before.peak) ? latest : before.peak,
    levelVersion: isSameLevel ? before.levelVersion : latest.version,
    unacknowledged: isAcknowledgementChanged ? unacknowledgedOf(latest, isRelease) : before.unacknowledged,
    end,
    ...(before.recurrence && { recurrence: trackRecurrence(change, before.recurrence) }),
    ...endingOf(change),
  };
}

export function backfillEarlierChanges(known: TrackedAlert, changes: readonly AlertChange[]): TrackedAlert {
  const earlier = changes.filter(({ decided_us: decidedUs }) => decidedUs / 1000 < known.raisedMs);
  if (earlier.length === 0) return known;
  const seen = [known.peak, ...known.recent, known.latest].sort((a, b) => a.version - b.version);
  const all = [...earlier, ...seen.map((snapshot) => toAlertChange(known, snapshot))];
  const complete = all.reduce<TrackedAlert | undefined>(applyAlertChange, undefined) ?? known;
  const { beganMs, raisedMs, peak, levelVersion, unacknowledged, raiseEvidence, follows = known.follows } = complete;
  return {
    ...known,
    beganMs,
    raisedMs,
    peak,
    levelVersion,
    unacknowledged,
    incident: complete.incident ?? known.incident,
    follows,
    ...(raiseEvidence && { raiseEvidence }),
  };
}

export function toAlertChange(alert: TrackedAlert, snapshot: TrackedAlertVersion): AlertChange {
  const { version, kind, severity, status, actor, zones, evidence, acknowledged } = snapshot;
  return {
    alert_id: alert.id,
    rule: alert.rule,
    rule_kind: alert.ruleKind,
    subject: alert.subject,
    headline: alert.headline,
    position: alert.position,
    version,
    kind,
    severity,
    status,
    actor,
    zones,
    evidence,
    at_us: snapshot.atMs * 1000,
    decided_us: snapshot.decidedMs * 1000,
    acknowledged_by: acknowledged?.by,
    acknowledged_until_us: acknowledged?.untilMs ? acknowledged.untilMs * 1000 : undefined,
    note: snapshot.note ?? undefined,
  };
}

/** Ends an active alert that the alert log no longer has. */
export function endLostAlert(alert: TrackedAlert, nowMs: number): TrackedAlert {
  const { latest } = alert;
  const version = latest.version + 1;
  return {
    ...alert,
    latest: { ...latest, version, kind: 'cleared', actor: 'detection', atMs: nowMs, decidedMs: nowMs, note: null },
    recent: [],
    end: 'lost',
  };
}

/** Null while the alert is active. */
export function endReasonOfTracked(alert: TrackedAlert): EndReason | null {
  if (alert.end === 'lost') return 'lost';
  return endReasonOf({
    ...alert.latest,
    rule_kind: alert.ruleKind,
    end_reason: alert.endReason,
    // The latest version has merged evidence, which no longer shows a quorum's recount.
    end_cause: alert.end === 'false-alarm' ? alert.end : undefined,
    evidence: { replaced_by: alert.replacedBy, allowed_by: alert.allowedBy },
  });
}

export const isFoundLate = ({ isPast, latest }: TrackedAlert): boolean =>
  isPast === true && !isRecoveryInMaintenance(latest);

type Level = Pick<TrackedAlertVersion, 'severity' | 'status'>;

/** Whether the severity is higher, or an exercise has become an actual alert. */
export const isMoreSevere = (level: Level, than: Level): boolean =>
  !isSeverityAtLeast(than.severity, level.severity) || (level.status === 'Actual' && than.status !== 'Actual');

export const toZonedAlert = ({ zones, evidence }: TrackedAlertVersion): ZonedAlert => ({
  zones,
  shaking: evidence.shaking,
});

export const alertVersionOrLatest = ({ recent, latest }: TrackedAlert, version: number): TrackedAlertVersion =>
  recent.find((snapshot) => snapshot.version === version) ?? latest;

/** When the first version after `version` was decided, as far as it is still known; undefined if there is none. */
export function firstChangeAfterMs(
  { raisedMs, peak, recent, latest }: TrackedAlert,
  version: number,
): number | undefined {
  if (version === 0) return raisedMs;
  const later = [peak, ...recent, latest].filter((each) => each.version > version);
  return later.length === 0 ? undefined : Math.min(...later.map(({ decidedMs }) => decidedMs));
}

function startTracking(change: AlertChange): TrackedAlert {
  const latest = toSnapshot(change, undefined);
  const newestUs = Math.max(change.at_us, ...change.evidence.readings.map(({ time_us: timeUs }) => timeUs));
  const delayMs = latest.decidedMs - newestUs / 1000;
  const isLate = isLateDetection(change.rule_kind, delayMs);
  return {
    id: change.alert_id,
    rule: change.rule,
    ruleKind: change.rule_kind,
    subject: change.subject,
    headline: change.headline,
    position: change.position,
    beganMs: latest.atMs,
    raisedMs: latest.decidedMs,
    order: latest.decidedMs,
    detectedMs: latest.decidedMs,
    latest,
    recent: [],
    peak: latest,
    levelVersion: latest.version,
    unacknowledged: unacknowledgedOf(latest),
    end: endCauseOf(change),
    incident: change.incident ?? (change.kind === 'raised' ? change.alert_id : undefined),
    follows: change.follows,
    ...(change.recurrence !== undefined && { recurrence: trackRecurrence(change) }),
    ...endingOf(change),
    ...(change.kind === 'raised' && isLate && { detectionDelayMs: delayMs }),
    ...((change.past === true || isRecoveryInMaintenance(change)) && { isPast: true }),
    ...(change.kind === 'raised' && change.rule_kind !== 'quorum' && { raiseEvidence: change.evidence }),
  };
}

type Ending = Pick<TrackedAlert, 'endReason' | 'replacedBy' | 'allowedBy'>;

const endingOf = ({ evidence, end_reason: endReason }: AlertChange): Ending => ({
  endReason,
  ...(evidence.replaced_by !== undefined && { replacedBy: evidence.replaced_by }),
  ...(evidence.allowed_by !== undefined && { allowedBy: evidence.allowed_by }),
});

function toSnapshot(change: AlertChange, previous: TrackedAlertVersion | undefined): TrackedAlertVersion {
  const { acknowledged_by: by, acknowledged_until_us: untilUs, evidence } = change;
  const decidedMs = change.decided_us / 1000;
  const earlier = previous?.acknowledged;
  return {
    version: change.version,
    kind: change.kind,
    severity: change.severity,
    status: change.status,
    actor: change.actor,
    atMs: change.at_us / 1000,
    decidedMs,
    zones: [...new Set([...(previous?.zones ?? []), ...change.zones])].sort(),
    evidence: previous === undefined ? evidence : mergeEvidence(previous.evidence, evidence),
    acknowledged:
      by === undefined
        ? null
        : {
            by,
            atMs: earlier?.by === by ? earlier.atMs : decidedMs,
            untilMs: untilUs === undefined ? null : untilUs / 1000,
          },
    note: change.note ?? null,
  };
}

/** Whether the evidence says what is silent and since when, which can change while its alert lasts. */
export const namesSilence = (evidence: Evidence): boolean =>
  evidence.silent_metrics !== undefined || evidence.offline_since_us !== undefined;

/** Transitions that release 0.2.0 wrote lack `shaking`. Keeping the earlier value avoids withdrawing a warning. */
function mergeEvidence(before: Evidence, next: Evidence): Evidence {
  if (next.shaking !== undefined && next.readings.length === 0) return { ...next, readings: before.readings };
  if (next.readings.length === 0 && !namesSilence(next)) {
    const hasComparablePeak = next.peak !== undefined && next.unit === before.unit;
    return hasComparablePeak ? { ...before, peak: next.peak } : before;
  }
  return next.shaking === undefined && before.shaking !== undefined ? { ...next, shaking: before.shaking } : next;
}

function unacknowledgedOf(
  { version, decidedMs, acknowledged }: TrackedAlertVersion,
  isRelease = false,
): TrackedAlert['unacknowledged'] {
  if (acknowledged === null) return { version, sinceMs: decidedMs, isExpiry: false, ...(isRelease && { isRelease }) };
  return acknowledged.untilMs === null ? null : { version, sinceMs: acknowledged.untilMs, isExpiry: true };
}
