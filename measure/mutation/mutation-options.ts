import { Command, Option } from 'commander';
import { z } from 'zod';
import { parseOptions } from '../../firmware-sim/commands/option-values.ts';
import { UsageError } from '../../firmware-sim/usage-error.ts';
import { CommandFailure } from '../../runtime/process/failure.ts';
import type { Sample } from './sample.ts';

/** What of the changes has to be noticed: the rest is texts, and changes that change nothing. */
const DEFAULT_LEAST = '85';
const PERCENT = 'must be a number from 0 to 100';

export interface MutationOptions {
  /** Parts of paths; none for all. */
  readonly words: readonly string[];
  /** Per cent. */
  readonly least: number;
  readonly workers: number;
  readonly sample: Sample;
  readonly json: boolean;
}

/** @throws CommandFailure with all that is wrong */
export function parseMutationOptions(argv: readonly string[], cores: number): MutationOptions {
  const command = new Command('npm run mutation --')
    .description(
      'Makes small changes in core/ and contracts/, one at a time, and tells which of them no unit test notices.',
    )
    .argument('[words...]', 'only sources with one of them in their path')
    .option('--least <n>', `exit code 1 when less is noticed, per cent (default: ${DEFAULT_LEAST})`)
    .option('--workers <n>', 'processes beside each other (default: one a core)')
    .option('--sample <n>', 'try only so many per cent of the changes, spread over all files')
    .option('--seed <n>', 'which ones (default: 1)')
    .addOption(new Option('--json', 'the last line of the output is the result as JSON'));
  command.parse(argv);
  const percent = z
    .string()
    .regex(/^[0-9]{1,3}(\.[0-9]+)?$/, PERCENT)
    .transform(Number)
    .refine((value) => value <= 100, PERCENT);
  const workers = 'must be a whole number from 1 to 64';
  const schema = z.object({
    least: percent.prefault(DEFAULT_LEAST),
    sample: percent.prefault('100'),
    seed: z
      .string()
      .regex(/^[0-9]{1,9}$/, 'must be a whole number')
      .transform(Number)
      .prefault('1'),
    workers: z
      .string()
      .regex(/^[1-9][0-9]?$/, workers)
      .transform(Number)
      .refine((value) => value <= 64, workers)
      .prefault(String(Math.min(64, cores))),
    json: z.boolean().default(false),
  });
  try {
    const { sample, seed, ...options } = parseOptions(schema, command.opts());
    return { words: command.args, sample: { percent: sample, seed }, ...options };
  } catch (error) {
    throw error instanceof UsageError ? new CommandFailure(error.message, { cause: error }) : error;
  }
}
