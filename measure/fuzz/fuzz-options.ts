import { Command } from 'commander';
import { countFlag, flag, oneOf, parseFlags, wholeNumber } from '../../testbed/report/flags.ts';

/** @throws CommandFailure listing all invalid options */
export function parseFuzzOptions(argv: readonly string[], parsers: readonly string[]) {
  const command = new Command('npm run fuzz --').description(
    'Fuzzes every parser with random and nearly valid inputs.',
  );
  const flags = {
    cases: countFlag('inputs for each parser', 100_000, 100_000_000),
    seed: flag('<n>', 'random seed, to reproduce a run (default: random)', wholeNumber(0, 2 ** 31 - 1).optional()),
    only: flag('<parser>', `one parser: ${parsers.join(', ')}`, oneOf(parsers).optional()),
  };
  return parseFlags(command.allowExcessArguments(false), flags, argv);
}
