import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BENCHES, findBench } from '../../../../measure/bench/benches.ts';
import { selectCases } from '../../../../measure/bench/select-cases.ts';
import { BENCH_EXCEPTIONS, measurementPackages } from '../../../../scripts/bootstrap/measurement-packages.mjs';

test('a bench is found by its name', () => {
  assert.equal(findBench('ingest').name, 'ingest');
});

test('an unknown or missing bench is refused with the names of all', () => {
  const names = BENCHES.map(({ name }) => name).join(', ');
  for (const wrong of ['ingset', '', undefined]) {
    assert.throws(() => findBench(wrong), { name: 'CommandFailure', message: new RegExp(`One of: ${names}$`) });
  }
});

test('--only is refused by a bench without cases, with the names of those that have some', () => {
  assert.equal(findBench('api', 'crowd').name, 'api');
  assert.throws(() => findBench('ingest', 'always'), { name: 'CommandFailure', message: /--only is for: .*gateway$/ });
});

test('--only selects the cases that contain it, and is refused with their names if there is none', () => {
  const names = ['train, dense', 'train, sparse', 'thunder'];
  assert.deepEqual(selectCases(names, undefined), names);
  assert.deepEqual(selectCases(names, 'train'), ['train, dense', 'train, sparse']);
  assert.throws(() => selectCases(names, 'tram'), { name: 'CommandFailure', message: /"tram"[^]*sparse\s+thunder$/ });
  assert.deepEqual(selectCases(['1000', '10000'], '1000', Object.is), ['1000']);
});

test('a bench gets PostgreSQL installed, unless it is listed as needing none', () => {
  const installed = (...args: string[]) => measurementPackages(BENCH_EXCEPTIONS, args).map(({ debian }) => debian);
  assert.deepEqual(installed('sites', '--json'), ['redis-server', 'postgresql-postgis']);
  assert.deepEqual(installed('--json', 'ingest'), ['redis-server']);
  assert.deepEqual(installed('--help'), []);
  assert.deepEqual(
    Object.keys(BENCH_EXCEPTIONS).filter((listed) => !BENCHES.some(({ name }) => name === listed)),
    ['all'],
  );
});
