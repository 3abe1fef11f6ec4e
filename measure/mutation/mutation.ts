import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Stryker } from '@stryker-mutator/core';
import { Command, Option } from 'commander';
import { z } from 'zod';
import { parseOptions } from '../../firmware-sim/commands/option-values.ts';
import { UsageError } from '../../firmware-sim/usage-error.ts';
import { CommandFailure, runMain } from '../../runtime/process/failure.ts';
import { buildMutationReport } from './mutation-report.ts';
import { isInSample, type MutantSamplingOptions } from './sample.ts';

/** Minimum mutation score. The remainder allows for message texts and equivalent mutants. */
const DEFAULT_MIN_SCORE = '85';
const PERCENT = 'must be a number from 0 to 100';

interface MutationOptions {
  /** Path substrings that select sources; empty selects all. */
  readonly words: readonly string[];
  /** Minimum mutation score, in per cent. */
  readonly least: number;
  readonly workers: number;
  readonly sample: MutantSamplingOptions;
  readonly json: boolean;
}

/** @throws CommandFailure listing all invalid options */
function parseMutationOptions(argv: readonly string[], cores: number): MutationOptions {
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

const MUTATED = ['core', 'contracts'];
/** Folders that the unit tests import or read, directly or not. */
const COPIED = [
  ...MUTATED,
  ...['platform', 'control', 'services', 'cli', 'console', 'firmware-sim', 'generate', 'measure', 'scripts', 'tests'],
  'runtime',
  'deploy',
];
const SCRATCH = join('.telltale', 'mutation');
const siblingPath = (name: string) => fileURLToPath(new URL(name, import.meta.url));

function findSources(words: readonly string[]): string[] {
  return MUTATED.flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((path) => join(folder, path)),
  ).filter((path) => path.endsWith('.ts') && (words.length === 0 || words.some((word) => path.includes(word))));
}

/** Inside the project, so that the copied sources can resolve node_modules. */
function createScratchFolder(): string {
  mkdirSync(SCRATCH, { recursive: true, mode: 0o700 });
  const folder = mkdtempSync(join(SCRATCH, 'run-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

await runMain(async () => {
  const { words, least, workers, sample, json } = parseMutationOptions(process.argv, availableParallelism());
  const sources = findSources(words);
  if (sources.length === 0)
    throw new CommandFailure(`No source in ${MUTATED.join('/ or ')}/ has ${words.join(' or ')} in its path.`);
  const options = {
    configFile: siblingPath('stryker.json'),
    mutate: sources,
    ignorePatterns: ['*', ...COPIED.map((folder) => `!${folder}/**`), '!package.json', '!tsconfig.json'],
    tempDirName: createScratchFolder(),
    plugins: [siblingPath('test-runner.ts'), siblingPath('progress.ts')],
    concurrency: workers,
    sample,
  };
  const results = await new Stryker(options).runMutationTest().catch((error: unknown) => {
    throw new CommandFailure('No mutant was tested: the tests must pass without mutations. See the failures above.', {
      cause: error,
    });
  });
  const report = buildMutationReport(results.filter((result) => isInSample(sample, result)));
  if (report.changes === 0) throw new CommandFailure('No mutant was tested: use a larger sample.');
  for (const [folder, { noticed, changes, score }] of Object.entries(report.folders)) {
    const summary = `${folder}/: ${noticed} of ${changes} changes noticed: ${score} %, at least ${least} % wanted`;
    if (json) console.error(summary);
    else console.log(summary);
  }
  console.log(json ? JSON.stringify(report) : `${report.endless} were noticed because their tests did not end.`);
  return Object.values(report.folders).every(({ score }) => score >= least) ? 0 : 1;
});
