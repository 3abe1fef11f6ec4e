import { leastSeriousStatus, type CapStatus } from '../alerts/alert.ts';
import { unitOf } from '../detection/rules/rule-unit.ts';
import type { DeviceRule } from '../detection/rules/rule.ts';
import type { RuleDevices } from './coverage.ts';
import type { DeviceStates } from './device-states.ts';
import { sampleOf, type Finding, type FleetDevice } from './finding.ts';
import { checkBooleans, checkLeftOut, checkOverdue, metricsOf, type LeftOut } from './unwatched-devices.ts';

/** Whether the device can raise an alert of this status: a simulated one raises only exercises. */
export const canRaise = (status: CapStatus, device: FleetDevice): boolean =>
  leastSeriousStatus(status, device.status) === status;

export interface DeviceRuleInput extends RuleDevices {
  /** Those of `usable` that can raise an alert of the rule's status. */
  readonly eligible: readonly FleetDevice[];
  readonly leftOut: LeftOut;
  /** Undefined while it is unknown, which leaves only the configuration to check. */
  readonly states: DeviceStates | undefined;
  readonly hasZone: (zone: string) => boolean;
  /** No device that could raise such an alert has sent anything yet. */
  readonly isNewInstallation: boolean;
}

/** Why a rule about single devices cannot fire, or not for all of them. */
export function checkDeviceRule(rule: DeviceRule, input: DeviceRuleInput): readonly Finding[] {
  const { usable, eligible, wrongUnit, states } = input;
  if (rule.kind === 'geofence' && !input.hasZone(rule.zone)) {
    return [{ code: 'zone-missing', level: 'problem', facts: { zone: rule.zone } }];
  }
  const level = eligible.length === 0 ? 'problem' : 'warning';
  const misfits: readonly Finding[] =
    wrongUnit.length === 0
      ? []
      : [{ code: 'unit-mismatch', level, facts: { ...sampleOf(wrongUnit), unit: unitOf(rule) ?? '' } }];
  if (eligible.length === 0) {
    if (misfits.length > 0) return misfits;
    const missing = input.isNewInstallation ? 'setup' : 'problem';
    return [
      usable.length > 0
        ? { code: 'only-simulated', level: missing, facts: {} }
        : { code: 'no-devices', level: missing, facts: { metrics: metricsOf(rule) } },
    ];
  }
  const configured = [...misfits, ...checkLeftOut(rule, input.leftOut)];
  // Offline devices are what an absence rule is for.
  if (states === undefined || rule.kind === 'absence') return configured;
  return [
    ...[checkReadings, checkOverdue, checkBooleans].flatMap((check) => check(rule, eligible, states)),
    ...configured,
  ];
}

function checkReadings(rule: DeviceRule, devices: readonly FleetDevice[], states: DeviceStates): readonly Finding[] {
  const isSending = ({ id }: FleetDevice): boolean => states.connection(id) !== 'offline';
  if (!devices.some(isSending)) return [{ code: 'devices-offline', level: 'problem', facts: sampleOf(devices) }];
  const skips = states.skipped.get(rule.id);
  if (skips === undefined) return [];
  const reasons = new Map(skips.map(({ device, reason }) => [device, reason]));
  const skipped = devices.filter((device) => reasons.has(device.id) && isSending(device));
  const reason = reasons.get(skipped[0]?.id ?? '');
  if (reason === undefined) return [];
  const level = skipped.length === devices.filter(isSending).length ? 'problem' : 'warning';
  return [{ code: 'readings-skipped', level, facts: { ...sampleOf(skipped), reason } }];
}
