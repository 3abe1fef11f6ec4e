import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { fuzzParsers } from '../../../measure/fuzz/fuzz-parsers.ts';
import { formatFinding } from '../../../measure/fuzz/fuzz-report.ts';
import { FUZZ_TARGETS } from '../../../measure/fuzz/targets.ts';
import { sweep } from '../../support/sweeps.ts';

const CASES = sweep({ sample: 100, whole: 1000 });
/** `npm run fuzz` takes another one each time; here a failure must be about what has changed. */
const SEED = 1;

describe(`${CASES} inputs, garbage and nearly right, keep what is promised of a parser:`, () => {
  for (const target of FUZZ_TARGETS) {
    test(target.name, async () => {
      const { signal } = new AbortController();
      const { parsers, findings } = await fuzzParsers([target], { cases: CASES, seed: SEED, stop: signal });
      assert.deepEqual(findings.map(formatFinding), []);
      assert.deepEqual(parsers, { [target.name]: CASES });
    });
  }
});
