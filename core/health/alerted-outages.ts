/** Finds the outages that people learn of from an absence rule's alert, so that no health notice repeats them. */
import { isRemovedProbe } from '../detection/kinds/absence-state.ts';
import { isOfflineSwitch } from '../detection/rules/rule-metrics.ts';
import type { AbsenceRule } from '../detection/rules/rule.ts';
import type { RuleHealthContext } from './assess.ts';
import type { DeviceStates } from './device-states.ts';
import type { Finding, FleetDevice } from './finding.ts';
import { checkRuleActive, isMutedSingly } from './rule-input.ts';

/** A rule that waits longer, such as one for a daily battery level, would leave an outage unreported for too long. */
const MAX_ABSENT_S = 3600;

type OutageContext = Pick<RuleHealthContext, 'model' | 'states' | 'delivery' | 'nowMs'>;

/** Marks each rule's `devices-offline` finding if people get an alert about every one of those devices. */
export function markAlertedOutages(findings: readonly Finding[], context: OutageContext): readonly Finding[] {
  const { model, states } = context;
  if (states === undefined || !findings.some(({ code }) => code === 'devices-offline')) return findings;
  const alerted = findAlertedDevices(context);
  const rules = new Map(model.alerting.map((rule) => [rule.id, rule]));
  const isAccountedFor = ({ id }: FleetDevice): boolean => alerted.has(id) || states.isInMaintenance(id);
  return findings.map((finding) => {
    // An alert about silence does not say that a gateway discards the values.
    if (finding.code !== 'devices-offline' || finding.facts.discarded !== undefined) return finding;
    const rule = rules.get(finding.subject?.id ?? '');
    if (rule === undefined || rule.kind === 'quorum') return finding;
    return model.eligibleDevicesOf(rule).every(isAccountedFor) ? { ...finding, isAlerted: true } : finding;
  });
}

/** The ids of the offline devices for which an absence rule raises an actual alert that notifies somebody at once. */
function findAlertedDevices({ model, states, delivery, nowMs }: OutageContext): ReadonlySet<string> {
  const alerted = new Set<string>();
  if (states === undefined || delivery === undefined) return alerted;
  for (const rule of model.alerting) {
    if (rule.kind !== 'absence' || rule.status !== 'Actual' || rule.absent_s > MAX_ABSENT_S) continue;
    if (checkRuleActive(rule, nowMs) !== undefined) continue;
    for (const device of model.eligibleDevicesOf(rule)) {
      if (states.connection(device.id) !== 'offline') continue;
      const isRaised = noticesOutage(rule, device, states) && !isMutedSingly(rule, device, nowMs);
      if (isRaised && delivery.alwaysNotifies(rule, model.placeOfDevice(device))) alerted.add(device.id);
    }
  }
  return alerted;
}

/** A cancelled alert is not raised again, and neither is one for a value that had stopped before the device did. */
function noticesOutage(rule: AbsenceRule, { id, metrics }: FleetDevice, { rules, overdue }: DeviceStates): boolean {
  if (rules?.countsSilence(rule.id, id) !== true || rules.suppressed.get(rule.id)?.has(id) === true) return false;
  const stopped = new Set(overdue.get(id)?.map(({ metric }) => metric));
  const wasArriving = (name: string): boolean =>
    metrics.has(name) && !stopped.has(name) && !isRemovedProbe(rule, id, name);
  return isOfflineSwitch(rule) || rule.scope.metrics.some(wasArriving);
}
