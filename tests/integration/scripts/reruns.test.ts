import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { DATA_FAULT } from '../../../scripts/test/failures.ts';
import { readTestFileTimings } from '../../../scripts/test/file-timing.ts';
import { EXIT_FILE_TIMEOUT } from '../../../scripts/test/own-session.ts';
import { writeTestRunners } from '../../../scripts/test/write-programs.ts';
import { openScratchFolder } from '../../../testbed/stack/scratch-folder.ts';

const RUNNER = new URL('../../../scripts/test/', import.meta.url).href;
const PROGRAM = `
  const { runWithReruns } = await import('${RUNNER}run-processes.js');
  const { parseTestArguments } = await import('${RUNNER}parse-arguments.js');
  const run = { options: parseTestArguments([]), settings: {}, stop: new AbortController().signal };
  process.exitCode = await runWithReruns(process.argv.slice(1), run);`;

const pathOf = (name: string): string => `tests/support/planted/${name}.ts`;

/** Returns the exit code, the runner's closing lines, and the file of each kept time. */
async function runPlanted(...names: string[]) {
  await using scratch = await openScratchFolder(tmpdir());
  const args = ['--input-type=module', '--eval', PROGRAM, ...names.map(pathOf)];
  const { code, stdout } = await new Promise<{ code: unknown; stdout: string }>((resolve) => {
    execFile(process.execPath, args, { cwd: scratch.path, env: {} }, (error, output) =>
      resolve({ code: error?.code ?? 0, stdout: output }),
    );
  });
  const kept = (await readFile(join(scratch.path, '.cache/test-timings.jsonl'), 'utf8')).trim().split('\n');
  const timings = kept.map((line) => JSON.parse(line) as { file: string; tookMs: number });
  assert.ok(timings.every(({ tookMs }) => tookMs > 0));
  const summary = stdout.match(/^(Flaky,|Failed twice|Failed: \S+\.ts(,|$)|Nothing is rerun|A test process).*/gm);
  return { code, summary, runs: timings.map(({ file }) => file).sort() };
}

test('a file that passes when it is rerun alone passes the run, and is named', async () => {
  assert.deepEqual(await runPlanted('flaky'), {
    code: 0,
    summary: [`Flaky, and passed only when rerun: ${pathOf('flaky')}`],
    runs: ['flaky', 'flaky'].map(pathOf),
  });
});

test('a file that fails again fails the run', async () => {
  assert.deepEqual(await runPlanted('flaky', 'failing'), {
    code: 1,
    summary: [`Flaky, and passed only when rerun: ${pathOf('flaky')}`, `Failed twice: ${pathOf('failing')}`],
    runs: ['failing', 'failing', 'flaky', 'flaky'].map(pathOf),
  });
});

test('a failure that reports lost or doubled data is never rerun', async () => {
  assert.deepEqual(await runPlanted('losing', 'doubling'), {
    code: 1,
    summary: [
      `Failed: ${pathOf('losing')}, ${pathOf('doubling')}`,
      `Nothing is rerun, because ${pathOf('losing')} may have lost or doubled data: its failure says "${DATA_FAULT}".`,
      `Nothing is rerun, because ${pathOf('doubling')} may have lost or doubled data: its failure says "twice".`,
    ],
    runs: ['doubling', 'losing'].map(pathOf),
  });
});

test("an error outside any test fails the run, and another file's rerun does not hide it", async () => {
  const { code, summary } = await runPlanted('flaky', 'throwing-late');
  assert.equal(code, 1);
  assert.match(summary?.at(-1) ?? '', /^A test process failed outside its tests/);
});

test('after a file times out, its process fails and a new one runs the next file', async () => {
  await using scratch = await openScratchFolder(tmpdir());
  const runners = await writeTestRunners(scratch.path, [{ files: ['timed-out', 'flaky'].map(pathOf), isSpare: false }]);
  const env = { TELLTALE_TEST_FOLDER: scratch.path, TELLTALE_TEST_FILE_DEADLINE_MS: '60000' };
  await assert.rejects(promisify(execFile)(process.execPath, runners, { cwd: scratch.path, env }), {
    code: EXIT_FILE_TIMEOUT,
  });
  const ended = readTestFileTimings(scratch.path).map(({ file }) => file);
  assert.deepEqual(ended, [pathOf('flaky')]);
});
