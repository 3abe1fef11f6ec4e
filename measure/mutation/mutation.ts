import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Stryker } from '@stryker-mutator/core';
import { CommandFailure, runMain } from '../../runtime/process/failure.ts';
import { parseMutationOptions } from './mutation-options.ts';
import { reportMutation } from './mutation-report.ts';
import { isInSample } from './sample.ts';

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
  const report = reportMutation(results.filter((result) => isInSample(sample, result)));
  if (report.changes === 0) throw new CommandFailure('No mutant was tested: use a larger sample.');
  for (const [folder, { noticed, changes, score }] of Object.entries(report.folders)) {
    const summary = `${folder}/: ${noticed} of ${changes} changes noticed: ${score} %, at least ${least} % wanted`;
    if (json) console.error(summary);
    else console.log(summary);
  }
  console.log(json ? JSON.stringify(report) : `${report.endless} were noticed because their tests did not end.`);
  return Object.values(report.folders).every(({ score }) => score >= least) ? 0 : 1;
});
