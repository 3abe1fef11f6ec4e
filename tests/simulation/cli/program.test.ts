import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runTelltale } from '../../support/command-line.ts';

test('the program itself prints and ends as its command line does', async () => {
  for (const args of [['--help'], ['device'], ['migrate']]) {
    assert.deepEqual(await runTelltale(args, {}, {}), await runTelltale(args, {}), args.join(' '));
  }
});
