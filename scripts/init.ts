import { initComposeInstallation } from '../cli/system/installation/prepare-installation.ts';
import { runMain } from '../runtime/process/failure.ts';

await runMain(async () => {
  console.log(await initComposeInstallation(process.argv.slice(2)));
  return 0;
});
