import { periodOf } from '../../../contracts/alerts/alert-period.ts';
import { RESTORED_NOTE } from '../../../core/alerts/end-cause.ts';
import type { DeviceRecord } from '../../../contracts/redis/registry.ts';
import { isRaisedOnHeldValue, outlineExcursion } from '../../../control/alerting/excursions/excursion.ts';
import type { ZoneScope } from '../../../control/zone-scope.ts';
import { formulaResultOf } from '../../../core/alerts/formula-result.ts';
import { comparisonOf } from '../../../core/detection/rules/rule-limits.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { isSeverityAtLeast, overlapsZones } from '../../../core/notifications/route-match.ts';
import { isFoundLate, type TrackedAlert, type TrackedAlertVersion } from '../../../core/notifications/tracked-alert.ts';
import type { AlertEndDetails, DeviceAlertEvidence, NotificationDetails } from '../messages/notification-details.ts';
import type { SendJobAlertItem } from '../send-job.ts';
import { isAboutHeldValue, mayPrecedeBacklog, wasRaiseSuppressed } from './alert-start.ts';
import { switchesOf, toExcursionSource, toZoneRestrictedAlert, type AlertViewContext } from './recipient-view.ts';
import { offsetAt, type ProbeOffset } from '../../../core/records/calibration.ts';

export interface Sources extends AlertViewContext {
  /** Undefined if the rule is deleted or this release cannot parse it. */
  readonly parsedRule: Rule | undefined;
}

export function mayHaveStartedEarlier(
  alert: TrackedAlert,
  sources: Sources,
  reason: SendJobAlertItem['reason'],
): boolean {
  if (sources.excursion?.isStartAfterGap === true) return true;
  if (reason === 'raised' && mayPrecedeBacklog(alert) && sources.excursion?.isStartObserved !== true) return true;
  if (isAboutHeldValue(alert.ruleKind) && sources.excursion !== undefined) return false;
  const outline = outlineExcursion(toExcursionSource(alert, sources.rule));
  if (outline !== undefined && isRaisedOnHeldValue(outline)) return true;
  return wasRaiseSuppressed(alert, sources.parsedRule, sources.devices.get(alert.subject));
}

export function findNotificationFacts(
  alert: TrackedAlert,
  snapshot: TrackedAlertVersion,
  sources: Sources,
  zones: ZoneScope,
): NotificationDetails {
  const end = findAlertEnd(alert, snapshot, sources);
  // An absence is dated by its first transition: an acknowledgement repeats the evidence with a later time.
  const isUndated = alert.ruleKind === 'absence' && snapshot.evidence.silent_metrics === undefined;
  const measured = end !== undefined || isUndated ? alert.peak : snapshot;
  const device = sources.devices.get(alert.subject);
  const isHidden = device !== undefined && !overlapsZones(zones, device.zones);
  const isResolved = end?.cause === 'resolved' && isAboutHeldValue(alert.ruleKind);
  // Unrestricted, because an alert's times and outcome are the same for every recipient. No value is passed on.
  const excursion =
    isHidden || isResolved ? periodOf(toZoneRestrictedAlert(alert, snapshot, sources, null)) : undefined;
  const times = excursion && {
    started_at: excursion.started_at,
    duration_s: excursion.duration_s,
    ...(excursion.ended_after !== undefined && { ended_after: excursion.ended_after }),
  };
  const resolution = isResolved && {
    isByRuleChange: end.isByRuleChange === true || excursion?.ended_by_rule_change === true,
    isByCalibration:
      alert.ruleKind === 'threshold' && isEndedByCalibration(alert, snapshot, device?.calibrations ?? []),
    isBeyondOtherLimit: excursion?.ended_beyond_other_limit === true,
  };
  return {
    earlierPeak: end ? undefined : findEarlierPeak(alert, snapshot, sources, zones),
    hiddenDevice: isHidden ? { times } : undefined,
    end: end && { ...end, ...resolution },
    measurement: findMeasurement(alert, measured, sources, zones),
    endingResult: isResolved && !isHidden ? findResult(alert, snapshot, device) : undefined,
    instruction: sources.parsedRule?.cap?.instruction,
  };
}

/** Undefined for an active version, which a machine that gets every transition may be sent after the alert has ended. */
export function findAlertEnd(
  alert: TrackedAlert,
  snapshot: TrackedAlertVersion,
  sources: Sources,
): AlertEndDetails | undefined {
  if (snapshot.kind !== 'cleared' && snapshot.kind !== 'cancelled') return undefined;
  const cause = alert.end ?? 'resolved';
  return {
    cause: cause === 'unwatched' && snapshot.note === RESTORED_NOTE ? 'lost' : cause,
    isByOperator: snapshot.actor !== 'detection',
    note: snapshot.note,
    change: findChange(alert, snapshot.decidedMs, sources),
    isPast: isFoundLate(alert),
    isHandedOver: alert.replacedBy !== undefined,
    isByRuleChange: alert.allowedBy !== undefined,
    peakSeverity: alert.peak.severity,
  };
}

function findEarlierPeak(
  alert: TrackedAlert,
  snapshot: TrackedAlertVersion,
  sources: Sources,
  zones: ZoneScope,
): NotificationDetails['earlierPeak'] {
  const { peak } = alert;
  if (peak.version >= snapshot.version || isSeverityAtLeast(snapshot.severity, peak.severity)) return undefined;
  const atPeak = alert.ruleKind === 'threshold' ? findMeasurement(alert, peak, sources, zones) : undefined;
  return { severity: peak.severity, atMs: peak.atMs, reading: atPeak?.reading ?? null };
}

/** Whether the reading that resolved the alert would still be beyond the recovery limit with the offset of the peak. */
function isEndedByCalibration(
  { peak }: TrackedAlert,
  { evidence: { limit, readings } }: TrackedAlertVersion,
  calibrations: readonly ProbeOffset[],
): boolean {
  const [raised, cleared] = [peak.evidence.readings.at(-1), readings.at(-1)];
  if (raised === undefined || cleared === undefined || limit === undefined) return false;
  const own = calibrations.filter(({ metric }) => metric === cleared.metric);
  const change = offsetAt(own, cleared.time_us / 1000) - offsetAt(own, raised.time_us / 1000);
  return change !== 0 && Math.sign(cleared.value - change - limit) === Math.sign(raised.value - limit);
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

const findResult = ({ ruleKind }: TrackedAlert, { evidence }: TrackedAlertVersion, device: DeviceRecord | undefined) =>
  ruleKind === 'formula' && device !== undefined ? formulaResultOf(evidence, switchesOf(device)) : undefined;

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
  const { calibrations = [], metrics } = sources.devices.get(alert.subject) ?? {};
  const hasProbes =
    alert.ruleKind === 'threshold' && [...(metrics?.values() ?? [])].filter((unit) => unit === 'Cel').length > 1;
  return {
    ruleKind: alert.ruleKind,
    device: device.name,
    probe: hasProbes && strongest?.unit === 'Cel' ? evidence.readings.at(-1)?.metric : undefined,
    evidence,
    reading: strongest,
    result: findResult(alert, snapshot, sources.devices.get(alert.subject)),
    latest: sources.excursion?.latest,
    storedPeak: sources.excursion?.peak?.value,
    hasOffset: [...evidence.readings, ...alert.latest.evidence.readings].some(({ metric, time_us: timeUs }) =>
      calibrations.some((each) => each.metric === metric && offsetAt([each], timeUs / 1000) !== 0),
    ),
    atMs,
    when: rule?.kind === alert.ruleKind && 'when' in rule ? comparisonOf(rule, evidence.limit) : undefined,
    zoneName: zone !== undefined && overlapsZones(zones, [zone]) ? zoneNames.get(zone) : undefined,
  };
}
