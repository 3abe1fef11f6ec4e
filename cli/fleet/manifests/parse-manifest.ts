import { createRegistration, parseManifestDevices } from '../../../control/fleet/devices/fleet-manifest.ts';
import type { DeviceRegistration } from '../../../control/fleet/devices/register-devices.ts';
import { parseJsonText } from '../../../core/text/parse-json-text.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

/** Parses a fleet manifest. Throws a CommandFailure if it is invalid. */
export function parseManifest(json: string): readonly DeviceRegistration[] {
  const input = parseJsonText(json);
  if (!input.ok) throw new CommandFailure(`the manifest is not valid JSON: ${input.error}`);
  return unwrapOutcome(parseManifestDevices(input.value)).map((device) => unwrapOutcome(createRegistration(device)));
}
