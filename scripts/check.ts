import { spawn } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { checkCFormat, lintC } from './lint/c-code.ts';
import { dumpSchema, SCHEMA_DUMP_MAJOR } from './postgres/dump-schema.ts';
import { waitForExit } from '../runtime/process/exit-status.ts';
import { runMain } from '../runtime/process/failure.ts';
import { startOrphanProcessGuard } from '../runtime/process/guard.ts';

const CODE = [
  'core',
  'contracts',
  'platform',
  'control',
  'services',
  'cli',
  'runtime',
  'firmware-sim',
  'console',
  'generate',
  'measure',
  'scripts',
  'testbed',
  'tests',
];

/** TypeScript 7 is five times faster than the version that the build and other tools use as a library. */
const TSC = join('..', 'typescript-7', 'bin', 'tsc');

interface Step {
  readonly name: string;
  /** Returns whether the step passes. Its output is buffered, because steps run concurrently. */
  readonly passes: (write: (text: string) => void) => Promise<boolean>;
}

function tool(name: string, program: string, ...args: string[]): Step {
  return {
    name,
    passes: async (write) => {
      const child = spawn(join('node_modules', '.bin', program), args, { stdio: ['ignore', 'pipe', 'pipe'] });
      for (const output of [child.stdout, child.stderr]) output.setEncoding('utf8').on('data', write);
      return (await waitForExit(child)).code === 0;
    },
  };
}

async function schemaIsCurrent(write: (text: string) => void): Promise<boolean> {
  await using guard = startOrphanProcessGuard();
  const dumped = await dumpSchema(guard);
  if (dumped === undefined) {
    write(`The schema is compared with PostgreSQL ${SCHEMA_DUMP_MAJOR} and PostGIS, which is not installed.\n`);
    // A contributor may only have a newer PostgreSQL, but CI must not skip this check.
    return process.env.CI === undefined;
  }
  if (dumped === (await readFile('sql/schema.sql', 'utf8'))) return true;
  write('sql/schema.sql differs from what the migrations make: run "npm run schema:dump" and read its diff.\n');
  return false;
}

/** Slowest step first, so that the others run concurrently with it. */
const STEPS: readonly Step[] = [
  tool('lint', 'oxlint', '.'),
  tool('types', TSC, '-p', '.'),
  tool('format', 'oxfmt', '--check', '.'),
  tool('types of the console', TSC, '-p', 'console'),
  tool('boundaries', 'depcruise', '--config', '.dependency-cruiser.cjs', '--output-type', 'err-long', ...CODE),
  tool('unused code', 'knip'),
  { name: 'schema', passes: schemaIsCurrent },
  { name: 'C lint', passes: lintC },
  { name: 'C format', passes: checkCFormat },
];

async function run({ name, passes }: Step): Promise<boolean> {
  const startedAt = performance.now();
  const output: string[] = [];
  const passed = await passes((text) => output.push(text));
  const seconds = ((performance.now() - startedAt) / 1000).toFixed(1);
  process.stderr.write(output.join(''));
  console.log(`${passed ? 'ok    ' : 'FAILED'} ${name} (${seconds} s)`);
  return passed;
}

await runMain(async () => {
  const waiting = STEPS.values();
  const failed: string[] = [];
  const runWorker = async (): Promise<void> => {
    for (const step of waiting) if (!(await run(step))) failed.push(step.name);
  };
  await Promise.all(Array.from({ length: availableParallelism() }, runWorker));
  if (failed.length > 0) console.error(`Failed: ${failed.join(', ')}`);
  return failed.length === 0 ? 0 : 1;
});
