import { prepareInstallation } from '../cli/system/installation/prepare-installation.ts';
import { runMain } from '../runtime/process/failure.ts';

await runMain(async () => {
  console.log(await prepareInstallation(process.argv.slice(2)));
  return 0;
});
