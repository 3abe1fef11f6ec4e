import { createRegistration, parseManifestDevices } from '../../../control/fleet/devices/fleet-manifest.ts';
import { registerDevices, type DeviceRegistration } from '../../../control/fleet/devices/register-devices.ts';
import { readJsonFile } from '../../../platform/files/read-json-file.ts';
import { tellFleetWarnings } from '../devices/warn-about-fleet.ts';
import { localOperator } from '../../operator.ts';
import { openProgress } from '../../output/progress.ts';
import { counted } from '../../output/counted.ts';
import { tellAside, tellDone, type OutputOptions } from '../../output/tell.ts';
import { applyChange } from '../../stores/with-stores.ts';
import { takeOutcome } from '../../take-outcome.ts';

export async function registerFleet(file: string, options: OutputOptions): Promise<void> {
  const listed = takeOutcome(parseManifestDevices(readJsonFile(file)));
  using progress = openProgress('devices', listed.length);
  const devices: DeviceRegistration[] = [];
  for (const device of listed) {
    devices.push(takeOutcome(createRegistration(device)));
    await progress.advance();
  }
  const registered = await applyChange((stores) => registerDevices(stores, localOperator(), devices));
  progress[Symbol.dispose]();
  const { added, placed } = registered;
  const changed = registered.changed.map(({ device }) => device);
  const same = devices.length - added - changed.length;
  tellDone(
    options,
    { registered: devices.length, added, changed, unchanged: same },
    `${counted(devices.length, 'device')} registered: ${added} new, ${changed.length} changed, ${same} as before`,
  );
  await tellFleetWarnings();
  if (options.json === true) return;
  for (const device of placed) tellAside(`${device} tells its position by itself, and stays where it is`);
}
