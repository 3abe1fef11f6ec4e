import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Stryker } from '@stryker-mutator/core';
import { Command } from 'commander';
import { z } from 'zod';
import { CommandFailure, runMain } from '../../runtime/process/failure.ts';
import { countFlag, flag, parseFlags, seedFlag } from '../../testbed/report/flags.ts';
import { printReport } from '../../testbed/report/report.ts';
import { atLeast } from '../../testbed/report/thresholds.ts';
import { buildMutationReport } from './mutation-report.ts';
import { isInSample } from './sample.ts';

/** Minimum mutation score. The remainder allows for message texts and equivalent mutants. */
const DEFAULT_MIN_SCORE = 85;
const PERCENT = 'must be a number from 0 to 100';
const MAX_WORKERS = 64;

function percentFlag(help: string, fallback: number) {
  const percent = z
    .string()
    .regex(/^[0-9]{1,3}(\.[0-9]+)?$/, PERCENT)
    .transform(Number);
  return flag('<n>', `${help} (default: ${fallback})`, percent.pipe(z.number().max(100, PERCENT)).default(fallback));
}

const FLAGS = {
  least: percentFlag('minimum mutation score in per cent; exits with 1 below it', DEFAULT_MIN_SCORE),
  workers: countFlag('concurrent processes', Math.min(MAX_WORKERS, availableParallelism()), MAX_WORKERS),
  sample: percentFlag('test only this percentage of mutants, spread over all files', 100),
  seed: seedFlag('random seed for --sample'),
};

const MUTATED = ['core', 'contracts'];
/** Folders that the unit tests import or read, directly or not. */
const COPIED = [
  ...MUTATED,
  ...['platform', 'control', 'services', 'cli', 'console', 'firmware-sim', 'generate', 'measure', 'scripts', 'tests'],
  'runtime',
  'testbed',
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
  const command = new Command('npm run mutation --')
    .description('Mutation-tests core/ and contracts/, and lists the mutants that no unit test kills.')
    .argument('[words...]', 'mutate only sources whose path contains one of these');
  const { least, workers, sample: percent, seed, json } = parseFlags(command, FLAGS, process.argv);
  const [words, sample] = [command.args, { percent, seed }];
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
  const folders = Object.entries(report.folders);
  const lines = folders.map(
    ([folder, { noticed, changes, score }]) =>
      `${folder}/: ${noticed} of ${changes} changes noticed: ${score} %, at least ${least} % wanted`,
  );
  if (json) console.error(lines.join('\n'));
  lines.push(`${report.endless} were noticed because their tests did not end.`);
  const problems = folders.flatMap(([folder, { score }]) => atLeast(`the score of ${folder}/`, score, least));
  return printReport({ fields: report, lines, problems }, json);
});
