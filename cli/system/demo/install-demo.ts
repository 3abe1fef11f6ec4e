import { installDemo } from '../../../control/system/demo/install-demo.ts';
import { readTextFile } from '../../../platform/files/read-text-file.ts';
import { parseManifest } from '../../fleet/manifests/parse-manifest.ts';
import { localOperator } from '../../operator.ts';
import { printConfirmation, type OutputOptions } from '../../output/print.ts';
import { readNewRules } from '../../rules-file.ts';
import { applyChange } from '../../stores/with-stores.ts';

export async function runInstallDemo(manifestPath: string, rulesPath: string, options: OutputOptions): Promise<void> {
  const manifest = { devices: parseManifest(readTextFile(manifestPath)), rules: readNewRules(rulesPath) };
  await applyChange((stores) => installDemo(stores, localOperator(), manifest));
  printConfirmation(options, { devices: manifest.devices.map(({ id }) => id) }, 'The demo is installed.');
}
