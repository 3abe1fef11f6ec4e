import { createRegistration, parseManifestDevices } from '../../../control/fleet/devices/fleet-manifest.ts';
import type { DeviceRegistration } from '../../../control/fleet/devices/register-devices.ts';
import { parseJsonText } from '../../../core/text/parse-json-text.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { takeOutcome } from '../../take-outcome.ts';

/** Throws when it is none. */
export function parseManifest(json: string): readonly DeviceRegistration[] {
  const input = parseJsonText(json);
  if (!input.ok) throw new CommandFailure(`the manifest is no JSON: ${input.error}`);
  return takeOutcome(parseManifestDevices(input.value)).map((device) => takeOutcome(createRegistration(device)));
}
