/** Devices for which a rule cannot fire, although it may for others. */
import { sideOf } from '../detection/kinds/hysteresis.ts';
import type { DeviceRule, ThresholdRule } from '../detection/rules/rule.ts';
import type { DeviceStates } from './device-states.ts';
import { sampleOf, type Finding, type FleetDevice } from './finding.ts';

export const metricsOf = (rule: DeviceRule): readonly string[] =>
  rule.kind === 'geofence' ? ['lat', 'lon'] : rule.scope.metrics;

export interface LeftOut {
  readonly lacking: readonly FleetDevice[];
  readonly inTest: readonly FleetDevice[];
  readonly disabled: readonly FleetDevice[];
}

export function checkLeftOut(rule: DeviceRule, { lacking, inTest, disabled }: LeftOut): readonly Finding[] {
  const findings: Finding[] = [];
  if (lacking.length > 0) {
    // A tag may be meant more widely, and a device that has sent nothing may not be installed yet.
    const isCertain = rule.scope.devices !== undefined && lacking.some(({ metrics }) => metrics.size > 0);
    const facts = { ...sampleOf(lacking), metrics: metricsOf(rule) };
    findings.push({ code: 'metric-missing', level: isCertain ? 'problem' : 'warning', isTotal: false, facts });
  }
  if (inTest.length > 0) findings.push({ code: 'test-devices', level: 'warning', facts: sampleOf(inTest) });
  if (disabled.length > 0) findings.push({ code: 'devices-disabled', level: 'warning', facts: sampleOf(disabled) });
  return findings;
}

export function checkOverdue(
  rule: DeviceRule,
  devices: readonly FleetDevice[],
  states: DeviceStates,
): readonly Finding[] {
  if (states.overdue.size === 0) return [];
  const metrics = metricsOf(rule);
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
      facts: { ...sampleOf(affected), metrics: [...new Set(overdue.map(({ metric }) => metric))] },
    },
  ];
}

/** Rules read true as 1 and false as 0. */
export const ignoresBooleans = (rule: DeviceRule): rule is ThresholdRule =>
  rule.kind === 'threshold' && sideOf(rule, 0) !== 'beyond' && sideOf(rule, 1) !== 'beyond';

export function checkBooleans(
  rule: DeviceRule,
  devices: readonly FleetDevice[],
  { switches }: DeviceStates,
): readonly Finding[] {
  if (switches.size === 0 || !ignoresBooleans(rule)) return [];
  const affected = devices.filter(({ id, metrics }) => {
    const own = switches.get(id);
    return own !== undefined && rule.scope.metrics.every((name) => own.includes(name) || !metrics.has(name));
  });
  if (affected.length === 0) return [];
  const facts = { ...sampleOf(affected), limit: rule.limit };
  return [{ code: 'limit-unreachable', level: 'problem', isTotal: affected.length === devices.length, facts }];
}
