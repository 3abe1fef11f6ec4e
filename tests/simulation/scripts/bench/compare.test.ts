import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { alternatePrograms } from '../../../../measure/regression/compare-programs.ts';
import { openScratchFolder } from '../../../../testbed/stack/scratch-folder.ts';

const CONTEXT = { stop: new AbortController().signal, progress: () => undefined };
const MISS = `console.error('Problem: lost is 1.'); process.exitCode = 1;`;
const print = (fields: object) => `console.log('${JSON.stringify(fields)}');`;

async function alternate(programs: Record<'current' | 'release', string>) {
  await using folder = await openScratchFolder(tmpdir());
  for (const [name, program] of Object.entries(programs)) {
    mkdirSync(join(folder.path, name));
    writeFileSync(join(folder.path, name, 'bench.cjs'), program);
  }
  const release = join(folder.path, 'release');
  const checkouts = { current: join(folder.path, 'current'), release, control: release };
  return await alternatePrograms(checkouts, ['bench.cjs'], CONTEXT);
}

test("only regression figures are compared, whatever the release's own limits say", async () => {
  const classes = { class: { 'rate.http': 'regression', p99: 'information' }, higher_is_better: ['rate.http'] };
  const current = print({ rate: { http: 5 }, p99: 9, ...classes });
  assert.deepEqual(await alternate({ current, release: MISS + print({ rate: { http: 7 }, p99: 1 }) }), {
    samples: { 'rate.http': { current: 5, release: 7, control: 7, isHigherBetter: true } },
    faults: {},
  });
});

test('a comparison ends at a wrong outcome, and is refused if there is nothing to compare', async () => {
  assert.deepEqual((await alternate({ current: MISS + print({}), release: '' })).faults, { current: 'lost is 1' });
  await assert.rejects(alternate({ current: print({}), release: '' }), /no figure of the class regression/);
});
