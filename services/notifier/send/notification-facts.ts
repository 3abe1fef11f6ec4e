import { periodOf } from '../../../contracts/alerts/alert-period.ts';
import type { DeviceRecord } from '../../../contracts/redis/registry.ts';
import { directionOf } from '../../../control/alerting/excursions/excursion.ts';
import type { ZoneScope } from '../../../control/zone-scope.ts';
import { formulaResultOf } from '../../../core/alerts/formula-result.ts';
import { excess, type Condition } from '../../../core/alerts/limit-side.ts';
import { comparisonOf } from '../../../core/detection/rules/rule-limits.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { isSeverityAtLeast, overlapsZones } from '../../../core/notifications/route-match.ts';
import {
  endReasonOfTracked,
  isFoundLate,
  namesSilence,
  type TrackedAlert,
  type TrackedAlertVersion,
} from '../../../core/notifications/tracked-alert.ts';
import type { AlertEndDetails, DeviceAlertEvidence, NotificationDetails } from '../messages/notification-details.ts';
import { isAboutHeldValue } from './alert-start.ts';
import type { CurrentResult } from './current-result.ts';
import { switchesOf, toZoneRestrictedAlert, type AlertViewContext } from './recipient-view.ts';
import { offsetAt } from '../../../core/records/calibration.ts';

export interface Sources extends AlertViewContext {
  /** Undefined if the rule is deleted or this release cannot parse it. */
  readonly parsedRule: Rule | undefined;
  readonly currentResult?: CurrentResult | undefined;
}

export function findNotificationFacts(
  alert: TrackedAlert,
  snapshot: TrackedAlertVersion,
  sources: Sources,
  zones: ZoneScope,
): NotificationDetails {
  const end = findAlertEnd(alert, snapshot, sources);
  // An absence is dated by its first transition: an acknowledgement repeats the evidence with a later time.
  const isUndated = alert.ruleKind === 'absence' && !namesSilence(snapshot.evidence);
  const measured = end !== undefined || isUndated ? alert.peak : snapshot;
  const device = sources.devices.get(alert.subject);
  const isHidden = device !== undefined && !overlapsZones(zones, device.zones);
  const isCleared = end?.isCleared === true && isAboutHeldValue(alert.ruleKind);
  // Unrestricted, because an alert's times and outcome are the same for every recipient. No value is passed on.
  const view = isHidden || isCleared ? toZoneRestrictedAlert(alert, snapshot, sources, null) : undefined;
  const excursion = view && periodOf(view);
  const times = excursion && {
    started_at: excursion.started_at,
    duration_s: excursion.duration_s,
    ...(excursion.ended_after !== undefined && { ended_after: excursion.ended_after }),
  };
  const resolution = isCleared && {
    reason: view?.end_reason ?? end.reason,
    isBeyondOtherLimit: excursion?.ended_beyond_other_limit === true,
  };
  return {
    earlierPeak: end ? undefined : findEarlierPeak(alert, snapshot, sources, zones),
    isTakeover: alert.raiseEvidence?.replaces !== undefined && alert.raiseEvidence.continues === undefined,
    hiddenDevice: isHidden ? { times } : undefined,
    end: end && { ...end, ...resolution },
    measurement: findMeasurement(alert, measured, sources, zones),
    endingResult: isCleared && !isHidden ? findResult(alert, snapshot, device) : undefined,
    instruction: sources.parsedRule?.cap?.instruction,
  };
}

/** Undefined for an active version, which a machine that gets every transition may be sent after the alert has ended. */
export function findAlertEnd(
  alert: TrackedAlert,
  snapshot: TrackedAlertVersion,
  sources: Sources,
): AlertEndDetails | undefined {
  const reason = snapshot.kind === 'cleared' || snapshot.kind === 'cancelled' ? endReasonOfTracked(alert) : null;
  if (reason === null) return undefined;
  return {
    reason,
    isCleared: alert.end === 'resolved',
    isByOperator: snapshot.actor !== 'detection',
    note: snapshot.note,
    change: findChange(alert, sources),
    isPast: isFoundLate(alert),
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

/** The reason `unwatched` does not say what has changed, so this reads it from the current registry. */
function findChange({ subject }: TrackedAlert, { rule, parsedRule, devices }: Sources): AlertEndDetails['change'] {
  if (rule === undefined) return 'rule-deleted';
  if (parsedRule?.enabled === false) return 'rule-disabled';
  return devices.get(subject)?.disabled === true ? 'device-disabled' : 'changed';
}

const findResult = ({ ruleKind }: TrackedAlert, { evidence }: TrackedAlertVersion, device: DeviceRecord | undefined) =>
  ruleKind === 'formula' && device !== undefined ? formulaResultOf(evidence, switchesOf(device)) : undefined;

function findLatestResult({ subject }: TrackedAlert, { currentResult, devices }: Sources) {
  const device = devices.get(subject);
  const result = currentResult && device && formulaResultOf(currentResult, switchesOf(device));
  return result && { result, atMs: currentResult.atMs };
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
  const { device, strongest, excursion } = toZoneRestrictedAlert(alert, snapshot, sources, zones);
  if (device === null) return undefined;
  const { parsedRule: rule, zoneNames } = sources;
  const { zone } = evidence;
  const { calibrations = [], metrics, labels, display_units: displayUnits } = sources.devices.get(alert.subject) ?? {};
  const hasProbes =
    alert.ruleKind === 'threshold' && [...(metrics?.values() ?? [])].filter((unit) => unit === 'Cel').length > 1;
  return {
    ruleKind: alert.ruleKind,
    device: device.name,
    probe: hasProbes && strongest?.unit === 'Cel' ? evidence.readings.at(-1)?.metric : undefined,
    metrics: { units: metrics ?? new Map(), labels, displayUnits },
    evidence,
    reading: strongest,
    result: findResult(alert, snapshot, sources.devices.get(alert.subject)),
    latest: sources.excursion?.latest,
    latestResult: findLatestResult(alert, sources),
    storedPeak: findStoredPeak(sources, directionOf(excursion?.condition ?? null)),
    hasOffset: [...evidence.readings, ...alert.latest.evidence.readings].some(({ metric, time_us: timeUs }) =>
      calibrations.some((each) => each.metric === metric && offsetAt([each], timeUs / 1000) !== 0),
    ),
    atMs,
    when: rule?.kind === alert.ruleKind && 'when' in rule ? comparisonOf(rule, evidence.limit) : undefined,
    zoneName: zone !== undefined && overlapsZones(zones, [zone]) ? zoneNames.get(zone) : undefined,
  };
}

/** Undefined if the latest reading exceeds the stored peak, which can happen because the peak is queried first. */
function findStoredPeak({ excursion }: Sources, condition: Condition): number | undefined {
  const peak = excursion?.peak?.value;
  const latest = excursion?.latest?.value;
  if (peak === undefined || latest === undefined) return peak;
  return excess(condition, latest) > excess(condition, peak) ? undefined : peak;
}
