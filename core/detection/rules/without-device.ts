import type { MuteWindow } from './active-hours.ts';
import type { Rule } from './rule.ts';

export const mutesWithout = (mutes: readonly MuteWindow[], device: string): MuteWindow[] =>
  mutes.flatMap((mute) => {
    const devices = mute.devices?.filter((id) => id !== device);
    return devices?.length === 0 ? [] : { ...mute, devices };
  });

/**
 * Removes a device from a rule's scope, mutes and removed probes. Returns the same rule if it does not name the device,
 * and undefined if its scope names no other.
 */
export function withoutDevice<R extends Rule>(rule: R, device: string): R | undefined {
  const isOther = (id: string): boolean => id !== device;
  let result = rule;
  if ('scope' in rule && rule.scope.devices?.includes(device) === true) {
    const devices = rule.scope.devices.filter(isOther);
    if (devices.length === 0) return undefined;
    result = { ...result, scope: { ...rule.scope, devices } };
  }
  if (rule.mutes.some(({ devices }) => devices?.includes(device) === true)) {
    result = { ...result, mutes: mutesWithout(rule.mutes, device) };
  }
  const probes = rule.kind === 'absence' ? (rule.removed_probes ?? []) : [];
  const otherProbes = probes.filter((probe) => !probe.startsWith(`${device}/`));
  return otherProbes.length === probes.length ? result : { ...result, removed_probes: otherProbes };
}
