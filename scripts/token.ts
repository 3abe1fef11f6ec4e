import { Command } from 'commander';
import { printAlertToken } from '../cli/identity/tokens/sign-token.ts';
import { addAlertTokenOptions, type AlertTokenOptions } from '../cli/identity/tokens/alert-token-options.ts';
import { runMain } from '../runtime/process/failure.ts';

/** `npm run token`: the same as `telltale token`. */
await runMain(async () => {
  const command = new Command('npm run token --')
    .description('Issues a token for alert subscribers, creating the signing key on first use.')
    .option('--json', 'print the result as JSON', false)
    .addHelpText('after', '\nExample: npm run token -- --ttl 1h --account app');
  await printAlertToken(addAlertTokenOptions(command).parse().opts<AlertTokenOptions>());
  return 0;
});
