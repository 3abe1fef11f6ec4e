import { z } from 'zod';
import { readRules } from '../../../cli/rules-file.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import type { BenchContext } from '../bench.ts';
import { roundOrNull } from './report-values.ts';
import { compareWithDistantStations, reportDistantStations, type Comparison } from './distant-stations.ts';
import { separateKnownMisses } from './known-misses.ts';
import { readJson } from './network-folder.ts';
import { reportOutcomes } from './outcomes-report.ts';
import { placesOrDefault } from './places.ts';
import { buildRecordingsReport, type ScoreWithBaseline } from './recordings-report.ts';
import { scoreCase } from './score-case.ts';
import { scoreRecording, type RecordingScore } from './score-recording.ts';
import { observeShaking } from './observe-shaking.ts';
import { buildTownsReport, recordedTowns, runTowns, sampleTowns, scoreOutsideTowns } from './towns.ts';
import { listRecordings, loadRecording, replayRecording } from './replay-recording.ts';

const SPARSE_RULES = 'deploy/rules/earthquake-sparse.json';

const baselineSchema = z.object({
  per_recording: z.array(z.object({ recording: z.string(), alert_s_after_origin: z.number().nullable() })),
});

export async function runDetectionReal(context: BenchContext): Promise<Report> {
  const cases = listRecordings(context);
  const referenceRules = readRules(SPARSE_RULES).map(withOnsetsOnly);
  const baseline = context.baseline === undefined ? undefined : readJson(context.baseline, baselineSchema);
  const scores: ScoreWithBaseline[] = [];
  const towns: { score: RecordingScore }[] = [];
  const sampled: ReturnType<typeof scoreOutsideTowns> = [];
  const compared: Comparison[] = [];
  for (const { quake: listed, devices, rules } of cases) {
    context.stop.throwIfAborted();
    const recording = await loadRecording(listed);
    const quake = { ...listed, observed: listed.observed ?? observeShaking(recording, listed) };
    if (context.towns === true) {
      const network = { quake, recording, devices };
      const runs = await runTowns(recordedTowns(network), rules, context);
      towns.push(...runs);
      sampled.push(...scoreOutsideTowns(network, sampleTowns(runs)));
      for (const run of sampleTowns(runs)) {
        const comparison = compareWithDistantStations(network, run, rules);
        if (comparison !== undefined) compared.push(comparison);
      }
      continue;
    }
    const places = placesOrDefault(quake, context.place);
    const { score } = await scoreCase({ quake, recording, devices, places }, rules, context);
    const reference =
      baseline === undefined && score.detected
        ? scoreRecording(quake, replayRecording(recording, devices, referenceRules), devices)
        : baseline?.per_recording.find((one) => one.recording === quake.recording);
    const delayS = roundOrNull((score.alert_s_after_origin ?? NaN) - (reference?.alert_s_after_origin ?? NaN), 2);
    scores.push({ ...score, delay_s_against_sparse_rules: delayS });
  }
  if (context.towns !== true) {
    const earthquakes = scores.filter(({ expect }) => expect === 'alert');
    const report = mergeReports([buildRecordingsReport(scores), reportOutcomes({ whole_networks: earthquakes })]);
    return separateKnownMisses(
      report,
      scores.map(({ recording }) => recording),
    );
  }
  const groups = { towns: sampled.map(({ inside }) => inside), outside_towns: sampled.map(({ outside }) => outside) };
  const report = mergeReports([buildTownsReport(towns, true), reportOutcomes(groups), reportDistantStations(compared)]);
  return separateKnownMisses(
    report,
    towns.map(({ score }) => score.recording),
  );
}

/** The reference for the delay is a fixed quorum of onsets. */
function withOnsetsOnly(rule: Rule): Rule {
  return rule.kind === 'quorum' ? { ...rule, strong_motion: undefined, adaptive: undefined } : rule;
}
