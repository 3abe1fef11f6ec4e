/** Finds the devices for which a rule cannot fire, even if it can for others. */
import { classifyAgainstLimits } from '../detection/state/hysteresis.ts';
import { namedMetricsOf } from '../detection/rules/rule-metrics.ts';
import { hiddenProbeWarnings } from '../detection/rules/rule-warnings.ts';
import type { DeviceRule, ThresholdRule } from '../detection/rules/rule.ts';
import type { DeviceStates } from './device-states.ts';
import { describeMetric, truncateDeviceList, warnOfDevices, type Finding, type FleetDevice } from './finding.ts';

export const metricsOfRule = (rule: DeviceRule): readonly string[] =>
  rule.kind === 'geofence' ? ['lat', 'lon'] : namedMetricsOf(rule);

export interface UnmonitoredDevices {
  readonly lacking: readonly FleetDevice[];
  readonly mistagged: readonly FleetDevice[];
  readonly inTest: readonly FleetDevice[];
  readonly disabled: readonly FleetDevice[];
}

/** A device that has sent nothing may not be installed yet, which is no fault. False without devices. */
export const areAllUnreported = (devices: readonly FleetDevice[]): boolean =>
  devices.length > 0 && devices.every(({ metrics }) => metrics.size === 0);

export function checkUnmonitoredDevices(
  rule: DeviceRule,
  { lacking, mistagged, inTest, disabled }: UnmonitoredDevices,
): readonly Finding[] {
  const findings: Finding[] = [];
  const metrics = metricsOfRule(rule).map((metric) => describeMetric(metric, lacking));
  if (areAllUnreported(lacking)) {
    const facts = { ...truncateDeviceList(lacking), metrics, isWaiting: true };
    findings.push({ code: 'metric-missing', level: 'info', isTotal: false, facts });
  } else if (lacking.length > 0) {
    // Otherwise only a warning: a tag may cover other kinds of device.
    const isCertain = rule.scope.devices !== undefined;
    const facts = { ...truncateDeviceList(lacking), metrics };
    findings.push({ code: 'metric-missing', level: isCertain ? 'problem' : 'warning', isTotal: false, facts });
  }
  if (mistagged.length > 0) {
    const { tags = [] } = rule.scope;
    const folded = new Set(tags.map((tag) => tag.toLowerCase()));
    const found = [...new Set(mistagged.flatMap((device) => device.tags))].filter((tag) =>
      folded.has(tag.toLowerCase()),
    );
    findings.push({ code: 'tag-mismatch', level: 'warning', facts: { ...truncateDeviceList(mistagged), tags, found } });
  }
  return [...findings, ...warnOfDevices('test-devices', inTest), ...warnOfDevices('devices-disabled', disabled)];
}

/** Probes are metrics in the same unit. The axes of an accelerometer fail together. */
export function checkHiddenProbes(rule: DeviceRule, devices: readonly FleetDevice[]): readonly Finding[] {
  const isShared = rule.kind === 'threshold' && rule.emits === 'alert' && rule.scope.metrics.length > 1;
  if (!isShared && hiddenProbeWarnings(rule).length === 0) return [];
  const affected = devices.filter(({ metrics }) => {
    const units = metricsOfRule(rule)
      .map((name) => metrics.get(name))
      .filter((unit) => (isShared ? unit === 'Cel' : unit !== undefined && unit !== 'm/s2'));
    return new Set(units).size < units.length;
  });
  return warnOfDevices(isShared ? 'probes-share-alert' : 'probe-hidden', affected);
}

export function checkOverdueMetrics(
  rule: DeviceRule,
  devices: readonly FleetDevice[],
  states: DeviceStates,
): readonly Finding[] {
  if (states.overdue.size === 0) return [];
  const metrics = metricsOfRule(rule);
  const isSending = ({ id }: FleetDevice): boolean => states.connection(id) !== 'offline';
  const overdueOf = ({ id }: FleetDevice) =>
    states.overdue.get(id)?.filter(({ metric }) => metrics.includes(metric)) ?? [];
  const affected = devices.filter(
    (device) => states.overdue.has(device.id) && overdueOf(device).length > 0 && isSending(device),
  );
  const overdue = affected.flatMap(overdueOf);
  if (overdue.length === 0) return [];
  const isDead = (device: FleetDevice): boolean =>
    overdueOf(device).filter(({ isPeriodic }) => isPeriodic).length >=
    metrics.filter((name) => device.metrics.has(name)).length;
  return [
    {
      code: 'metric-overdue',
      level: overdue.some(({ isPeriodic }) => isPeriodic) ? 'problem' : 'warning',
      isTotal: devices.every((device) => isDead(device) || !isSending(device)),
      facts: {
        ...truncateDeviceList(affected),
        metrics: [...new Set(overdue.map(({ metric }) => metric))].map((metric) => describeMetric(metric, affected)),
      },
    },
  ];
}

/** Finds the devices for which the rule's condition holds, but which have no alert and will not get one. */
export function checkRuleStates(
  rule: DeviceRule,
  devices: readonly FleetDevice[],
  states: DeviceStates,
): readonly Finding[] {
  const { rules } = states;
  if (rules === undefined) return [];
  const cancelled = rules.suppressed.get(rule.id);
  const suppressed = cancelled === undefined ? [] : devices.filter(({ id }) => cancelled.has(id));
  const silent = rule.kind === 'absence' ? devices.filter(({ id }) => !rules.countsSilence(rule.id, id)) : [];
  return [...warnOfDevices('alert-suppressed', suppressed), ...warnOfDevices('already-silent', silent)];
}

/** Whether no boolean can exceed the rule's threshold. Rules read true as 1 and false as 0. */
export const isThresholdUnreachableByBoolean = (rule: DeviceRule): rule is ThresholdRule =>
  rule.kind === 'threshold' &&
  classifyAgainstLimits(rule, 0) !== 'beyond' &&
  classifyAgainstLimits(rule, 1) !== 'beyond';

export function checkBooleanThreshold(
  rule: DeviceRule,
  devices: readonly FleetDevice[],
  { switches }: DeviceStates,
): readonly Finding[] {
  if (switches.size === 0 || !isThresholdUnreachableByBoolean(rule)) return [];
  const affected = devices.filter(({ id, metrics }) => {
    const own = switches.get(id);
    return own !== undefined && rule.scope.metrics.every((name) => own.includes(name) || !metrics.has(name));
  });
  if (affected.length === 0) return [];
  const facts = { ...truncateDeviceList(affected), limit: rule.limit };
  return [{ code: 'limit-unreachable', level: 'problem', isTotal: affected.length === devices.length, facts }];
}
