import type { CapStatus, Evidence, Severity, TransitionKind } from '../alerts/alert.ts';
import type { ZonedAlert } from '../alerts/warned-area.ts';
import type { Position } from '../geo/position.ts';
import { isAtLeast } from './route-match.ts';

/** The fields of a transition that notifications depend on. */
export interface AlertChange {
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
  readonly position: Position | null;
  readonly zones: readonly string[];
  readonly evidence: Evidence;
  /** Of an alert that was over when its readings arrived. */
  readonly past?: boolean | undefined;
}

/** An alert at one version. Times are Unix milliseconds. */
export interface Snapshot {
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

/** `unwatched`: its rule or device was removed or changed. `lost`: the alert log lost it, so its true end is unknown. */
export type EndCause = 'resolved' | 'false-alarm' | 'unwatched' | 'lost';

/** What the notifier remembers of one alert, from its transitions alone. */
export interface TrackedAlert {
  readonly id: string;
  readonly rule: string;
  readonly ruleKind: string;
  readonly subject: string;
  readonly headline: string;
  readonly position: Position | null;
  readonly beganMs: number;
  readonly raisedMs: number;
  /** Its place among the alerts of its rule and subject: `raisedMs`, unless the clock had gone back. */
  readonly order: number;
  /** When detection last reported on it. */
  readonly detectedMs: number;
  readonly latest: Snapshot;
  /** Recent earlier versions, oldest first, for machines that get every transition. */
  readonly recent: readonly Snapshot[];
  /** The first version with the worst severity. */
  readonly peak: Snapshot;
  /** The version since which severity and status have not changed. */
  readonly levelVersion: number;
  /** Since when it needs an acknowledgement (a future time while one runs out); null if acknowledged until its end. */
  readonly unacknowledged: { readonly version: number; readonly sinceMs: number; readonly isExpiry: boolean } | null;
  readonly end: EndCause | null;
  /** See past-alerts.ts. */
  readonly isPast?: boolean | undefined;
  /** A real earthquake that was seen while it was active: subscribers are notified of it. */
  readonly isPublic?: boolean | undefined;
}

/** A receiver that lags further behind than this gets only the latest version. */
export const MAX_LAG_MS = 10_000;
const MAX_RECENT = 64;
/** Cancels the alerts that are left when a rule or the demo is removed. */
const REMOVAL_ACTOR = 'operator:telltale';

/** Folds a transition into the alert. Returns `before` itself for one that is already known. */
export function trackChange(before: TrackedAlert | undefined, change: AlertChange): TrackedAlert {
  if (before === undefined) return startTracking(change);
  const previous = before.latest;
  const isNew = change.version > previous.version || change.decided_us / 1000 > previous.decidedMs;
  // Detection can raise a lost alert again, with the same id.
  if (!isNew || (before.end !== null && before.end !== 'lost')) return before;
  // A restored alert log reuses version numbers; receivers must never see them go back.
  const latest = { ...toSnapshot(change, previous), version: Math.max(change.version, previous.version + 1) };
  const end = endCauseOf(change);
  const isSameLevel = latest.severity === previous.severity && latest.status === previous.status;
  const isAcknowledgementChanged =
    change.actor !== 'detection' || (latest.acknowledged === null) !== (previous.acknowledged === null);
  return {
    ...before,
    detectedMs: change.actor === 'detection' ? latest.decidedMs : before.detectedMs,
    latest,
    recent: [...before.recent, previous]
      .filter(({ decidedMs }) => decidedMs >= latest.decidedMs - MAX_LAG_MS)
      .slice(-MAX_RECENT),
    peak: end === null && isWorse(latest, before.peak) ? latest : before.peak,
    levelVersion: isSameLevel ? before.levelVersion : latest.version,
    unacknowledged: isAcknowledgementChanged ? unacknowledgedOf(latest) : before.unacknowledged,
    end,
  };
}

/** For an alert that was first seen in the middle of its life: puts its earlier transitions before what is known. */
export function withEarlierChanges(known: TrackedAlert, changes: readonly AlertChange[]): TrackedAlert {
  const earlier = changes.filter(({ decided_us: decidedUs }) => decidedUs / 1000 < known.raisedMs);
  if (earlier.length === 0) return known;
  const seen = [known.peak, ...known.recent, known.latest].sort((a, b) => a.version - b.version);
  const all = [...earlier, ...seen.map((snapshot) => toChange(known, snapshot))];
  const whole = all.reduce<TrackedAlert | undefined>(trackChange, undefined) ?? known;
  const { beganMs, raisedMs, peak, levelVersion, unacknowledged } = whole;
  return { ...known, beganMs, raisedMs, peak, levelVersion, unacknowledged };
}

export function toChange(alert: TrackedAlert, snapshot: Snapshot): AlertChange {
  const { version, kind, severity, status, actor, zones, evidence, acknowledged } = snapshot;
  return {
    ...{ alert_id: alert.id, rule: alert.rule, rule_kind: alert.ruleKind, subject: alert.subject },
    ...{ headline: alert.headline, position: alert.position, version, kind, severity, status, actor, zones, evidence },
    at_us: snapshot.atMs * 1000,
    decided_us: snapshot.decidedMs * 1000,
    acknowledged_by: acknowledged?.by,
    acknowledged_until_us: acknowledged?.untilMs ? acknowledged.untilMs * 1000 : undefined,
    note: snapshot.note ?? undefined,
  };
}

/** Ends an active alert that the alert log no longer has. */
export function endAsLost(alert: TrackedAlert, nowMs: number): TrackedAlert {
  const { latest } = alert;
  const version = latest.version + 1;
  return {
    ...alert,
    latest: { ...latest, version, kind: 'cleared', actor: 'detection', atMs: nowMs, decidedMs: nowMs, note: null },
    recent: [],
    end: 'lost',
  };
}

type Level = Pick<Snapshot, 'severity' | 'status'>;

/** A higher severity, or an exercise that has become real. */
export const isWorse = (level: Level, than: Level): boolean =>
  !isAtLeast(than.severity, level.severity) || (level.status === 'Actual' && than.status !== 'Actual');

/** An earthquake or another located quorum: its warning is only true while the waves travel. */
export const isWaveWarning = ({ ruleKind, latest: { evidence } }: TrackedAlert): boolean =>
  ruleKind === 'quorum' && (evidence.origin !== undefined || evidence.shaking !== undefined);

export const toZoned = ({ zones, evidence }: Snapshot): ZonedAlert => ({ zones, shaking: evidence.shaking });

export const snapshotAt = ({ recent, latest }: TrackedAlert, version: number): Snapshot =>
  recent.find((snapshot) => snapshot.version === version) ?? latest;

function startTracking(change: AlertChange): TrackedAlert {
  const latest = toSnapshot(change, undefined);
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
    ...(change.past === true && { isPast: true }),
  };
}

function toSnapshot(change: AlertChange, previous: Snapshot | undefined): Snapshot {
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

/** A process of release 38b2dba drops `shaking` from the transitions that it writes, which must not unwarn anybody. */
function mergeEvidence(before: Evidence, next: Evidence): Evidence {
  if (next.shaking !== undefined && next.readings.length === 0) return { ...next, readings: before.readings };
  if (next.readings.length === 0) return before;
  return next.shaking === undefined && before.shaking !== undefined ? { ...next, shaking: before.shaking } : next;
}

function unacknowledgedOf({ version, decidedMs, acknowledged }: Snapshot): TrackedAlert['unacknowledged'] {
  if (acknowledged === null) return { version, sinceMs: decidedMs, isExpiry: false };
  return acknowledged.untilMs === null ? null : { version, sinceMs: acknowledged.untilMs, isExpiry: true };
}

/** Only a person, or a quorum that recounted its votes, finds an alert false. Detection also cancels when the set-up changes. */
function endCauseOf({ kind, actor, rule_kind: ruleKind, evidence }: AlertChange): EndCause | null {
  if (kind !== 'cancelled') return kind === 'cleared' ? 'resolved' : null;
  if (actor !== 'detection') return actor === REMOVAL_ACTOR ? 'unwatched' : 'false-alarm';
  return ruleKind === 'quorum' && (evidence.fraction ?? 0) > 0 ? 'false-alarm' : 'unwatched';
}
