import { Command, Option } from 'commander';
import { z } from 'zod';
import { parseOptions } from '../../firmware-sim/commands/option-values.ts';
import { UsageError } from '../../firmware-sim/usage-error.ts';
import { CommandFailure } from '../../runtime/process/failure.ts';
import type { MutantSample } from './sample.ts';

/** Minimum mutation score. The remainder allows for message texts and equivalent mutants. */
const DEFAULT_MIN_SCORE = '85';
const PERCENT = 'must be a number from 0 to 100';

export interface MutationOptions {
  /** Path substrings that select sources; empty selects all. */
  readonly words: readonly string[];
  /** Minimum mutation score, in per cent. */
  readonly least: number;
  readonly workers: number;
  readonly sample: MutantSample;
  readonly json: boolean;
}

/** @throws CommandFailure listing all invalid options */
export function parseMutationOptions(argv: readonly string[], cores: number): MutationOptions {
  const command = new Command('npm run mutation --')
    .description('Mutation-tests core/ and contracts/, and lists the mutants that no unit test kills.')
    .argument('[words...]', 'mutate only sources whose path contains one of these')
    .option('--least <n>', `minimum mutation score in per cent; exits with 1 below it (default: ${DEFAULT_MIN_SCORE})`)
    .option('--workers <n>', 'concurrent processes (default: one per core)')
    .option('--sample <n>', 'test only this percentage of mutants, spread over all files')
    .option('--seed <n>', 'random seed for --sample (default: 1)')
    .addOption(new Option('--json', 'print the result as JSON on the last line'));
  command.parse(argv);
  const percent = z
    .string()
    .regex(/^[0-9]{1,3}(\.[0-9]+)?$/, PERCENT)
    .transform(Number)
    .refine((value) => value <= 100, PERCENT);
  const workers = 'must be a whole number from 1 to 64';
  const schema = z.object({
    least: percent.prefault(DEFAULT_MIN_SCORE),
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
