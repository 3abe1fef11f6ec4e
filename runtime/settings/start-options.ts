import { Command, InvalidArgumentError, Option } from 'commander';
import { z } from 'zod';

const optionsSchema = z.object({
  sim: z.boolean(),
  demo: z.boolean().default(false),
  gateway: z.boolean().default(false),
  small: z.boolean().default(false),
  json: z.boolean(),
  exitAfter: z.number().optional(),
});
export type StartOptions = z.infer<typeof optionsSchema>;

function parseSeconds(text: string): number {
  const seconds = Number(text);
  if (!Number.isFinite(seconds) || seconds <= 0)
    throw new InvalidArgumentError('It must be a number of seconds above 0.');
  return seconds;
}

export function parseStartOptions(argv: readonly string[]): StartOptions {
  const command = new Command(process.env['npm_lifecycle_event'] === 'start' ? 'npm start --' : 'telltale start')
    .description('Runs the whole platform on this machine, until Ctrl-C.')
    .addOption(new Option('--no-sim', 'do not run the simulated fleet'))
    .addOption(
      new Option('--demo', 'install the demo even if it was removed or there are other devices').conflicts('sim'),
    )
    .addOption(new Option('--gateway', 'also run a gateway, for sensors that send plain HTTP'))
    .addOption(
      new Option('--small', 'use less memory: run the services in one process, where a busy console can delay alerts'),
    )
    .addOption(
      new Option('--exit-after <seconds>', 'exit this many seconds after the platform is ready').argParser(
        parseSeconds,
      ),
    )
    .addOption(
      new Option('--json', 'audit the readings of this run and print a JSON summary as the last line').default(false),
    )
    .addHelpText(
      'after',
      '\nSettings come from the environment and from .telltale/settings.env.\nDATABASE_URL and REDIS_URL switch to real servers; all other settings are in .env.example.',
    );
  command.parse(argv);
  return optionsSchema.parse(command.opts());
}
