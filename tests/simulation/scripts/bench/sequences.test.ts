import assert from 'node:assert/strict';
import { test } from 'node:test';
import { replaySequence } from '../../../../measure/bench/sequences/replay-sequence.ts';
import { scoreSequence } from '../../../../measure/bench/sequences/score-sequence.ts';
import { buildSequencesReport } from '../../../../measure/bench/sequences/sequences-report.ts';
import { ShockLibrary } from '../../../../measure/bench/sequences/shock-library.ts';
import { SIMULATED_CASES } from '../../../../measure/bench/sequences/simulated-cases.ts';
import { earthquakeRules } from '../../../support/simulated-stations.ts';

test("a main shock's bouts are in time, late or missed by its own alert, whatever its foreshock's said", async () => {
  const sequenceCase = SIMULATED_CASES.find(({ name }) => name === 'town fore 20') ?? assert.fail();
  const sequence = await new ShockLibrary().loadSequence(sequenceCase);
  const [foreshock = [], mainshock = []] = replaySequence(sequence.stations, earthquakeRules());
  assert.deepEqual(scoreSequence(sequence, [foreshock, mainshock]).push, { in_time: 16, late: 0, missed: 0 });

  const delayed = mainshock.map((version) => ({ ...version, publishedUs: version.publishedUs + 6e6 }));
  assert.ok(scoreSequence(sequence, [foreshock, delayed]).push.late > 0);

  const unwarned = scoreSequence(sequence, [foreshock]);
  assert.deepEqual([unwarned.push.missed, unwarned.silenced.missed], [16, 7]);
  const results = [{ ...unwarned, name: '', kind: 'fore', source: 'simulated' } as const];
  assert.ok(buildSequencesReport(results, 1).problems.includes('missed is 16, above 14'));
  assert.match(buildSequencesReport(results, 2).lines.join(), /were not checked/);
});
