import { leastSeriousStatus, type CapStatus } from '../alerts/alert.ts';
import { isLimit } from '../detection/rules/exceptions.ts';
import { canConvertToRuleUnit, ruleUnitOf } from '../detection/rules/rule-unit.ts';
import type { DeviceRule } from '../detection/rules/rule.ts';
import type { RuleDevicesByEligibility } from './coverage.ts';
import type { DeviceStates } from './device-states.ts';
import { truncateDeviceList, type Finding, type FleetDevice } from './finding.ts';
import { checkFormulaFaults, checkUnsentInputs } from './formula-rule.ts';
import { checkDroppedValues, describeLockedOut, findOfflineCauses, isRefusedByIngest } from './gateway-devices.ts';
import { checkLimitHistory } from './limit-findings.ts';
import { checkImpliedUnit, checkUsableReadings, isMutedSingly } from './rule-input.ts';
import {
  areAllUnreported,
  checkHiddenProbes,
  checkUnmonitoredDevices,
  checkRuleStates,
  metricsOfRule,
  type UnmonitoredDevices,
} from './unmonitored-devices.ts';

/** Whether the device can raise an alert of this status: a simulated one raises only exercises. */
export const canDeviceRaiseStatus = (status: CapStatus, device: FleetDevice): boolean =>
  leastSeriousStatus(status, device.status) === status;

export interface DeviceRuleHealthInput extends RuleDevicesByEligibility {
  /** The `usable` devices that can raise an alert of the rule's status. */
  readonly eligible: readonly FleetDevice[];
  readonly leftOut: UnmonitoredDevices;
  /** Undefined while device states are unavailable; only the configuration is checked then. */
  readonly states: DeviceStates | undefined;
  /** Devices whose messages ingest rejects for their keys. */
  readonly lockedOut: ReadonlySet<FleetDevice>;
  readonly nowMs: number;
  readonly hasZone: (zone: string) => boolean;
  /** True if no device that could raise such an alert has sent anything yet. */
  readonly isNewInstallation: boolean;
}

/** Findings that keep a per-device rule from firing for some or all of its devices. */
export function checkDeviceRuleHealth(rule: DeviceRule, input: DeviceRuleHealthInput): readonly Finding[] {
  const { usable, eligible, wrongUnit, states } = input;
  if (rule.kind === 'geofence' && !input.hasZone(rule.zone)) {
    return [{ code: 'zone-missing', level: 'problem', facts: { zone: rule.zone } }];
  }
  const level = eligible.length === 0 ? 'problem' : 'warning';
  const unitFindings: readonly Finding[] =
    wrongUnit.length === 0
      ? []
      : [{ code: 'unit-mismatch', level, facts: { ...truncateDeviceList(wrongUnit), unit: ruleUnitOf(rule) ?? '' } }];
  const incomplete = input.incomplete.filter((device) => canDeviceRaiseStatus(rule.status, device));
  const unsent = checkUnsentInputs(rule, incomplete, eligible.length === 0);
  if (eligible.length === 0) {
    if (unitFindings.length > 0) return unitFindings;
    const { disabled } = input.leftOut;
    if (disabled.length > 0)
      return [{ code: 'devices-disabled', level: 'problem', facts: truncateDeviceList(disabled) }];
    if (unsent.length > 0) return [...unsent, ...checkUnmonitoredDevices(rule, input.leftOut)];
    // A limit also waits for future devices, and those of today may all have a nearer one or be simulated.
    const isWaiting = usable.every(({ status }) => status === 'Exercise');
    if (isWaiting && isLimit(rule) && rule.limit_for !== 'device') return [];
    const missing = input.isNewInstallation || areAllUnreported(input.leftOut.lacking) ? 'setup' : 'problem';
    return [
      usable.length > 0
        ? { code: 'only-simulated', level: missing, facts: {} }
        : { code: 'no-devices', level: missing, facts: { metrics: metricsOfRule(rule) } },
    ];
  }
  const configured = [
    ...unitFindings,
    ...unsent,
    ...checkUnmonitoredDevices(rule, input.leftOut),
    ...checkHiddenProbes(rule, eligible),
  ];
  if (states === undefined) return configured;
  let watched = eligible;
  const exclude = (isExcluded: (device: FleetDevice) => boolean): readonly FleetDevice[] => {
    const excluded = watched.filter(isExcluded);
    if (excluded.length > 0) watched = watched.filter((device) => !isExcluded(device));
    return excluded;
  };
  const paused = exclude(({ id }) => states.isInMaintenance(id));
  const muted = rule.mutes.length === 0 ? [] : exclude((device) => isMutedSingly(rule, device, input.nowMs));
  // Absence rules exist to detect devices that cannot send, so those are not a fault.
  const isAbsence = rule.kind === 'absence';
  const lockedOut = isAbsence || input.lockedOut.size === 0 ? [] : exclude((device) => input.lockedOut.has(device));
  const refused = isAbsence ? [] : exclude((device) => isRefusedByIngest(device, states));
  const isTotal = watched.length === 0;
  for (const [code, severity, devices] of [
    ['devices-in-maintenance', 'info', paused],
    ['devices-muted', 'info', muted],
    ['keys-invalid', 'problem', lockedOut],
    ['readings-refused', 'problem', refused],
  ] as const) {
    if (devices.length === 0) continue;
    const facts = severity === 'problem' ? describeLockedOut(devices, states) : truncateDeviceList(devices);
    configured.push({ code, level: severity, isTotal, facts });
  }
  configured.push(
    ...checkRuleStates(rule, watched, states),
    ...checkDroppedValues(metricsOfRule(rule), watched, states),
  );
  if (isAbsence || isTotal) return configured;
  const checks = [checkReadings, checkFormulaFaults, checkUsableReadings, checkImpliedUnit, checkLimitHistory];
  return [...checks.flatMap((check) => check(rule, watched, states)), ...configured];
}

function checkReadings(rule: DeviceRule, devices: readonly FleetDevice[], states: DeviceStates): readonly Finding[] {
  const isSending = ({ id }: FleetDevice): boolean => states.connection(id) !== 'offline';
  if (!devices.some(isSending)) {
    const facts = { ...truncateDeviceList(devices), ...findOfflineCauses(devices, states) };
    // Discarded values are a known fault, however new the device is.
    const isPremature =
      facts.discarded === undefined && devices.every(({ id }) => states.isTooNewToMiss?.(id) === true);
    return [{ code: 'devices-offline', level: 'problem', facts, ...(isPremature && { isPremature }) }];
  }
  const reasons = states.skipped.get(rule.id);
  if (reasons === undefined) return [];
  // A formula's own finding names the input whose unit does not fit. A skip is also remembered after its unit is fixed.
  const isOmitted = (device: FleetDevice): boolean =>
    reasons.get(device.id) === 'wrong_unit' && (rule.kind === 'formula' || doUnitsFit(rule, device));
  const skipped = devices.filter((device) => reasons.has(device.id) && isSending(device) && !isOmitted(device));
  const reason = reasons.get(skipped[0]?.id ?? '');
  if (reason === undefined) return [];
  const level = skipped.length === devices.filter(isSending).length ? 'problem' : 'warning';
  return [{ code: 'readings-skipped', level, facts: { ...truncateDeviceList(skipped), reason } }];
}

/** Whether the rule has a unit, and can convert to it each of its metrics that the device sends. */
function doUnitsFit(rule: DeviceRule, { metrics }: FleetDevice): boolean {
  const units = metricsOfRule(rule).map((name) => metrics.get(name) ?? null);
  return ruleUnitOf(rule) !== undefined && units.every((unit) => canConvertToRuleUnit(rule, unit));
}

/** With one limit, a delay of hours is only a note: some vaccine alarms wait that long. */
export function checkDelay(rule: DeviceRule, [device]: readonly FleetDevice[]): Finding[] {
  if (rule.kind !== 'threshold' || rule.duration_s < 7200) return [];
  const unit = rule.unit ?? device?.metrics.get(rule.scope.metrics[0] ?? '');
  const level = rule.or_below ? 'warning' : 'info';
  return /^(Cel|degF|K)$/.test(`${unit}`)
    ? [{ code: 'duration-long', level, facts: { seconds: rule.duration_s } }]
    : [];
}
