import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reportFields } from '../../../../measure/bench/report-fields.ts';

const fields = { devices: 3, cpu_us: { worker: 12, redis: null } };

test('a nested figure is judged by its path, and undeclared fields are printed', () => {
  const { lines, problems, warnings } = reportFields({ fields }, { regression: { 'cpu_us.worker': { atMost: 10 } } });
  assert.deepEqual(problems, []);
  assert.deepEqual(warnings, ['cpu_us.worker is 12, above 10']);
  assert.ok(lines.includes('devices: 3'));
});

test('a path without a number fails unless it is skipped', () => {
  for (const path of ['cpu_us.redis', 'cpu_us.absent']) {
    const classes = { information: { [path]: {} } };
    assert.deepEqual(reportFields({ fields }, classes).problems, [`${path} was not measured`]);
    assert.deepEqual(reportFields({ fields }, classes, [path]).problems, []);
  }
});
