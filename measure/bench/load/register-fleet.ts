import type { Pool } from 'pg';
import { parseManifest } from '../../../cli/fleet/manifests/register-fleet.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { formatFleetManifest } from '../../../firmware-sim/fleet/manifest.ts';
import { Registry } from '../../../tests/support/registry.ts';

const BATCH_SIZE = 1000;

/** Registers the devices and rules; returns the resulting registry version. */
export async function registerFleet(
  database: Pool,
  devices: readonly FleetDevice[],
  rules: readonly Rule[],
  stop: AbortSignal,
): Promise<string> {
  const store = new Registry(database);
  const registrations = parseManifest(formatFleetManifest(devices));
  for (let from = 0; from < registrations.length; from += BATCH_SIZE) {
    await store.registerDevices(registrations.slice(from, from + BATCH_SIZE));
    stop.throwIfAborted();
  }
  return await store.applyRules(rules);
}
