import type { Zones } from '../../../control/zone-scope.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { overlapsZones } from '../../../core/notifications/route-match.ts';
import type { AlertSnapshot, TrackedAlert } from '../../../core/notifications/tracked-alert.ts';
import type { AlertEnd, NotificationFacts, Measurement } from '../messages/alert-facts.ts';
import { toZoneView, type AlertContext } from './recipient-view.ts';

interface Sources extends AlertContext {
  /** Undefined if the rule is deleted or this release cannot parse it. */
  readonly parsedRule: Rule | undefined;
}

export function findNotificationFacts(
  alert: TrackedAlert,
  snapshot: AlertSnapshot,
  sources: Sources,
  zones: Zones | 'public',
): Omit<NotificationFacts, 'earthquake'> {
  const { kind } = snapshot;
  // A machine that gets every transition may be sent an active version of an alert that has ended since.
  const hasEnded = kind === 'cleared' || kind === 'cancelled';
  const cause = hasEnded ? (alert.end ?? 'resolved') : undefined;
  // An absence is dated by its first transition: an acknowledgement repeats the evidence with a later time.
  const measured = cause !== undefined || alert.ruleKind === 'absence' ? alert.peak : snapshot;
  const isPublic = zones === 'public';
  return {
    end: cause && {
      cause,
      isByOperator: snapshot.actor !== 'detection',
      note: snapshot.note,
      change: isPublic ? 'changed' : findChange(alert, sources),
      isPast: alert.isPast,
      peakSeverity: alert.peak.severity,
    },
    measurement: isPublic ? undefined : findMeasurement(alert, measured, sources, zones),
    instruction: isPublic ? undefined : sources.parsedRule?.cap?.instruction,
  };
}

/** The transition does not say why monitoring ended, so this reads it from the current registry. */
function findChange({ subject }: TrackedAlert, { rule, parsedRule, devices }: Sources): AlertEnd['change'] {
  if (rule === undefined) return 'rule-deleted';
  if (parsedRule?.enabled === false) return 'rule-disabled';
  return devices.get(subject)?.disabled === true ? 'device-disabled' : 'changed';
}

function findMeasurement(
  alert: TrackedAlert,
  snapshot: AlertSnapshot,
  sources: Sources,
  zones: Zones,
): Measurement | undefined {
  const { kind, evidence, atMs } = snapshot;
  // An alert first seen at its end has only the reading that resolved it.
  if (kind === 'cleared' || kind === 'cancelled') return undefined;
  const { device, strongest } = toZoneView(alert, snapshot, sources, zones);
  if (device === null) return undefined;
  const { parsedRule: rule, zoneNames } = sources;
  const { zone } = evidence;
  return {
    ruleKind: alert.ruleKind,
    device: device.name,
    evidence,
    reading: strongest,
    atMs,
    when: rule?.kind === alert.ruleKind && 'when' in rule ? rule.when : undefined,
    zoneName: zone !== undefined && overlapsZones(zones, [zone]) ? zoneNames.get(zone) : undefined,
  };
}
