import type { ZoneScope } from '../../../control/zone-scope.ts';
import { comparisonOf } from '../../../core/detection/rules/rule-limits.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { overlapsZones } from '../../../core/notifications/route-match.ts';
import type { TrackedAlert, TrackedAlertVersion } from '../../../core/notifications/tracked-alert.ts';
import type { AlertEndDetails, DeviceAlertEvidence, NotificationDetails } from '../messages/notification-details.ts';
import type { SendJobAlertItem } from '../send-job.ts';
import { mayPrecedeBacklog, wasRaiseSuppressed } from './alert-start.ts';
import { toZoneRestrictedAlert, type AlertViewContext } from './recipient-view.ts';

interface Sources extends AlertViewContext {
  /** Undefined if the rule is deleted or this release cannot parse it. */
  readonly parsedRule: Rule | undefined;
}

export function mayHaveStartedEarlier(
  alert: TrackedAlert,
  sources: Sources,
  reason: SendJobAlertItem['reason'],
): boolean {
  if (reason === 'raised' && mayPrecedeBacklog(alert) && sources.excursion?.isStartObserved !== true) return true;
  const isMeasured = alert.ruleKind === 'threshold' && sources.excursion !== undefined;
  return !isMeasured && wasRaiseSuppressed(alert, sources.parsedRule, sources.devices.get(alert.subject));
}

export function findNotificationFacts(
  alert: TrackedAlert,
  snapshot: TrackedAlertVersion,
  sources: Sources,
  zones: ZoneScope | 'public',
): Omit<NotificationDetails, 'earthquake' | 'isStartUncertain'> {
  const { kind } = snapshot;
  // A machine that gets every transition may be sent an active version of an alert that has ended since.
  const hasEnded = kind === 'cleared' || kind === 'cancelled';
  const cause = hasEnded ? (alert.end ?? 'resolved') : undefined;
  // An absence is dated by its first transition: an acknowledgement repeats the evidence with a later time.
  const measured = cause !== undefined || alert.ruleKind === 'absence' ? alert.peak : snapshot;
  const isPublic = zones === 'public';
  const excursion =
    cause === 'resolved' && !isPublic && alert.ruleKind === 'threshold'
      ? toZoneRestrictedAlert(alert, snapshot, sources, zones).excursion
      : undefined;
  return {
    end: cause && {
      cause,
      isByOperator: snapshot.actor !== 'detection',
      note: snapshot.note,
      change: isPublic ? 'changed' : findChange(alert, snapshot.decidedMs, sources),
      isPast: alert.isPast,
      isByRuleChange: excursion?.ended_by_rule_change === true,
      isBeyondOtherLimit: excursion?.ended_beyond_other_limit === true,
      peakSeverity: alert.peak.severity,
    },
    measurement: isPublic ? undefined : findMeasurement(alert, measured, sources, zones),
    instruction: isPublic ? undefined : sources.parsedRule?.cap?.instruction,
  };
}

/** The transition does not say why monitoring ended, so this reads it from the current registry. */
function findChange(
  { subject }: TrackedAlert,
  endedMs: number,
  { rule, parsedRule, devices }: Sources,
): AlertEndDetails['change'] {
  if (rule === undefined) return 'rule-deleted';
  if (parsedRule?.enabled === false) return 'rule-disabled';
  const device = devices.get(subject);
  if (device?.disabled === true) return 'device-disabled';
  return endedMs < (device?.maintenance_until_ms ?? 0) ? 'maintenance' : 'changed';
}

function findMeasurement(
  alert: TrackedAlert,
  snapshot: TrackedAlertVersion,
  sources: Sources,
  zones: ZoneScope,
): DeviceAlertEvidence | undefined {
  const { kind, evidence, atMs } = snapshot;
  // An alert first seen at its end has only the reading that resolved it.
  if (kind === 'cleared' || kind === 'cancelled') return undefined;
  const { device, strongest } = toZoneRestrictedAlert(alert, snapshot, sources, zones);
  if (device === null) return undefined;
  const { parsedRule: rule, zoneNames } = sources;
  const { zone } = evidence;
  return {
    ruleKind: alert.ruleKind,
    device: device.name,
    evidence,
    reading: strongest,
    latest: sources.excursion?.latest,
    atMs,
    when: rule?.kind === alert.ruleKind && 'when' in rule ? comparisonOf(rule, evidence.limit) : undefined,
    zoneName: zone !== undefined && overlapsZones(zones, [zone]) ? zoneNames.get(zone) : undefined,
  };
}
