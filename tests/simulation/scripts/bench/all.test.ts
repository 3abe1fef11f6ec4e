import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { planRuns } from '../../../../measure/bench/all/plan-runs.ts';
import { runAll } from '../../../../measure/bench/all/run-all.ts';

const OPTIONS = { bench: 'all', json: true, durable: true, compare: false, strict: false };
const folder = mkdtempSync(join(tmpdir(), 'bench-all-'));
after(() => rmSync(folder, { recursive: true }));

function writeDataset(name: string, recording: string, expect = 'alert'): void {
  const position = { latitude: 0, longitude: 0 };
  const event = { recording, expect, origin: '2020-01-01T00:00:00Z', magnitude: 5, ...position };
  mkdirSync(join(folder, name));
  writeFileSync(join(folder, name, 'devices.json'), JSON.stringify([{ device_id: 'a', ...position }]));
  writeFileSync(join(folder, name, 'events.json'), JSON.stringify([event]));
  writeFileSync(join(folder, name, `${recording}.jsonl.gz`), '');
}

test('each bench gets the datasets and options that it can use', () => {
  writeDataset('california', 'pleasant_hill_2019');
  writeDataset('openeew', 'mexico');
  writeDataset('quiet', 'noise', 'silence');
  const benches = ['rules', 'detection-real', 'ground-motion', 'waveforms', 'gateway'];
  const runs = planRuns(benches, { ...OPTIONS, data: folder, release: 'old' });
  assert.deepEqual(
    runs.map(({ args }) => args.join(' ').replace(`${folder}/`, '')),
    [
      'rules --json',
      ...['california', 'openeew', 'quiet'].map((name) => `detection-real --json --data ${name}`),
      ...['california', 'openeew'].map((name) => `ground-motion --json --data ${name}`),
      'waveforms --json --release old --data openeew',
      'gateway --json --data california',
    ],
  );
});

test('a folder without recordings and an option of a single bench are rejected', () => {
  assert.throws(() => planRuns([], { ...OPTIONS, data: join(folder, 'missing') }), /has an events\.json/);
  assert.throws(() => planRuns([], { ...OPTIONS, only: 'crowd' }), /does not take --only/);
});

test('the run continues after a miss, a crash and a skip, and counts none of them as a pass', async () => {
  const program = join(folder, 'bench.mjs');
  writeFileSync(
    program,
    `const name = process.argv[2];
     if (name === 'crashes') throw new Error('no server');
     if (name === 'misses') { console.error('Problem: too slow.'); process.exitCode = 1; }
     console.log(JSON.stringify({ name }));`,
  );
  const runs = planRuns(['misses', 'crashes', 'detection-real', 'passes'], OPTIONS);
  const report = await runAll(runs, { program, stop: new AbortController().signal, progress: () => undefined });
  const results = report.fields['benches'] as { verdict: string; problems: string[]; fields: unknown }[];
  assert.deepEqual(
    results.map(({ verdict, fields }) => [verdict, fields]),
    [
      ['miss', { name: 'misses' }],
      ['error', null],
      ['skipped', null],
      ['pass', { name: 'passes' }],
    ],
  );
  assert.deepEqual(results[0]?.problems, ['too slow.']);
  assert.match(results[1]?.problems[0] ?? '', /no server/);
  assert.deepEqual(report.problems, ['misses: miss', 'crashes: error', 'detection-real: skipped']);
  assert.equal(report.fields['passed'], false);
});
