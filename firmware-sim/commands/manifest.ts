import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { prepareReplayFleet, prepareScenarioFleet } from '../prepare-fleet.ts';
import { formatFleetManifest } from '../fleet/manifest.ts';
import { writePrivateFile } from '../fleet/write-private-file.ts';
import type { ManifestOptions } from './option-values.ts';

/** Creates any missing devices and writes the manifest used to register the fleet. */
export async function writeManifest({
  devices: deviceCount,
  replay,
  fleet: folder,
  seed,
  scenario,
  appliances,
  attack,
  out,
}: ManifestOptions) {
  const { fleet, devices, names, reserved } =
    replay === undefined
      ? prepareScenarioFleet({ folder, deviceCount, seed, scenario, appliances, attack })
      : await prepareReplayFleet({ folder, path: replay, attack });
  try {
    const manifest = formatFleetManifest([...devices, ...reserved], names);
    if (out === undefined) {
      process.stdout.write(manifest);
      return;
    }
    mkdirSync(dirname(out), { recursive: true });
    // Owner-only permissions: the manifest contains API keys.
    writePrivateFile(out, manifest);
  } finally {
    fleet[Symbol.dispose]();
  }
}
