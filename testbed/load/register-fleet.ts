import type { Pool } from 'pg';
import { parseManifest } from '../../cli/fleet/manifests/register-fleet.ts';
import { createLocalOperator } from '../../control/actor.ts';
import { applyRules } from '../../control/alerting/rules/apply-rules.ts';
import { registerDevices, type DeviceRegistration } from '../../control/fleet/devices/register-devices.ts';
import type { Rule } from '../../core/detection/rules/rule.ts';
import type { FleetDevice } from '../../firmware-sim/fleet/fleet-device.ts';
import { formatFleetManifest } from '../../firmware-sim/fleet/manifest.ts';

const BATCH_SIZE = 1000;
const OPERATOR = createLocalOperator('testbed', 'localhost');

export function toRegistrations(devices: readonly FleetDevice[]): readonly DeviceRegistration[] {
  return parseManifest(formatFleetManifest(devices));
}

/** Registers the devices and rules; returns the resulting registry version. */
export async function registerFleet(
  database: Pool,
  devices: readonly FleetDevice[],
  rules: readonly Rule[],
  stop?: AbortSignal,
): Promise<string> {
  const registrations = toRegistrations(devices);
  for (let from = 0; from < registrations.length; from += BATCH_SIZE) {
    const registered = await registerDevices({ database }, OPERATOR, registrations.slice(from, from + BATCH_SIZE));
    if (!registered.ok) throw new Error(registered.error.detail);
    stop?.throwIfAborted();
  }
  const applied = await applyRules({ database }, OPERATOR, rules);
  if (!applied.ok) throw new Error(applied.error.detail);
  return applied.value.registryVersion;
}
