import { toDeviceRegistration, parseManifestDevices } from '../../../control/fleet/devices/fleet-manifest.ts';
import { type DeviceRegistration, registerDevices } from '../../../control/fleet/devices/register-devices.ts';
import { parseJsonText } from '../../../core/text/parse-json-text.ts';
import { readJsonFile } from '../../../platform/files/read-json-file.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { formatCountWithVerb } from '../../output/counted.ts';
import { printNotice, printConfirmation, type OutputOptions } from '../../output/print.ts';
import { openProgressBar } from '../../output/progress.ts';
import { applyRegistryChange } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { printFleetWarnings } from '../devices/warn-about-fleet.ts';

/** Parses a fleet manifest. Throws a CommandFailure if it is invalid. */
export function parseManifest(json: string): readonly DeviceRegistration[] {
  const input = parseJsonText(json);
  if (!input.ok) throw new CommandFailure(`the manifest is not valid JSON: ${input.error}`);
  return unwrapOutcome(parseManifestDevices(input.value)).map((device) => unwrapOutcome(toDeviceRegistration(device)));
}

export async function registerFleet(file: string, options: OutputOptions): Promise<void> {
  const listed = unwrapOutcome(parseManifestDevices(readJsonFile(file)));
  using progress = openProgressBar('devices', listed.length);
  const devices: DeviceRegistration[] = [];
  for (const device of listed) {
    devices.push(unwrapOutcome(toDeviceRegistration(device)));
    await progress.advance();
  }
  const registered = await applyRegistryChange((stores) => registerDevices(stores, localOperator(), devices));
  progress[Symbol.dispose]();
  const { added, placed } = registered;
  const changed = registered.changed.map(({ device }) => device);
  const unchanged = devices.length - added - changed.length;
  printConfirmation(
    options,
    { registered: devices.length, added, changed, unchanged },
    `${formatCountWithVerb(devices.length, 'device')} registered: ${added} new, ${changed.length} changed, ${unchanged} unchanged`,
  );
  await printFleetWarnings(registered.warnings);
  if (options.json === true) return;
  for (const device of placed) printNotice(`${device} reports its own position, which was not changed`);
}
