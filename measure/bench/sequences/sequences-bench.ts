import { CommandFailure } from '../../../runtime/process/failure.ts';
import { yieldOrStop } from '../../../testbed/load/timing.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import type { BenchContext } from '../bench.ts';
import { findDatasets, readRecordedDataset } from '../detection/network-folder.ts';
import { loadBenchRules } from '../detection/replay-recording.ts';
import { selectCases } from '../select-cases.ts';
import { RECORDED_CASES } from './recorded-cases.ts';
import { replaySequence } from './replay-sequence.ts';
import { scoreSequence } from './score-sequence.ts';
import { buildSequencesReport, formatSequenceScore, type SequenceResult } from './sequences-report.ts';
import { ShockLibrary } from './shock-library.ts';
import { SIMULATED_CASES } from './simulated-cases.ts';

const CASES = [...SIMULATED_CASES, ...RECORDED_CASES];
const CASE_NAMES = CASES.map(({ name }) => name);

export async function runSequences(context: BenchContext): Promise<Report> {
  const { data, only, progress, stop } = context;
  const rules = loadBenchRules(context);
  const library = new ShockLibrary(data === undefined ? [] : findDatasets(data).map(readRecordedDataset));
  const { runnable, skipped } = planCases(library, only);
  const results: SequenceResult[] = [];
  for (const sequenceCase of runnable) {
    await yieldOrStop(stop);
    const { name, kind } = sequenceCase;
    const sequence = await library.loadSequence(sequenceCase);
    const score = scoreSequence(sequence, replaySequence(sequence.stations, rules));
    progress(`${name}: ${formatSequenceScore(score)}`);
    results.push({ name, kind, source: RECORDED_CASES.includes(sequenceCase) ? 'recorded' : 'simulated', ...score });
  }
  return mergeReports([buildSequencesReport(results, CASES.length), skipped]);
}

/** The selected cases that can run, and a report of those that lack a recording. */
function planCases(library: ShockLibrary, only: string | undefined) {
  const names = selectCases(CASE_NAMES, only);
  const selected = CASES.filter(({ name }) => names.includes(name));
  const runnable = selected.filter((each) => library.missingRecordingsOf(each).length === 0);
  const missing = new Set(selected.flatMap((each) => library.missingRecordingsOf(each)));
  const advice = `Give --data a folder with these recordings: ${[...missing].join(', ')}`;
  if (runnable.length === 0) throw new CommandFailure(advice);
  const count = selected.length - runnable.length;
  const lines = count === 0 ? [] : [`Recorded sequences skipped: ${count}. ${advice}`];
  return { runnable, skipped: { fields: { skipped: count, missing_recordings: [...missing] }, lines } };
}
