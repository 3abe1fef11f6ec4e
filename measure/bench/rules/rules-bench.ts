import type { Report } from '../../../testbed/report/report.ts';
import { median } from '../../../testbed/report/statistics.ts';
import { atMost } from '../../../testbed/report/thresholds.ts';
import type { Bench, BenchContext } from '../bench.ts';
import { DEVICE_COUNT, measureRuleEvaluation } from './measure-rules.ts';

const FEW = 10;
const MANY = 1000;
/** The two rule sets are measured in interleaved rounds, because a shared machine's speed varies. */
const ROUNDS = 7;
const MAX_COST_RATIO = 1.5;

function runRulesBench({ stop, progress }: BenchContext): Promise<Report> {
  const [few, many]: [number[], number[]] = [[], []];
  let problem: string | undefined;
  for (let round = 0; round < ROUNDS; round += 1) {
    stop.throwIfAborted();
    const [withFew, withMany] = [measureRuleEvaluation(FEW), measureRuleEvaluation(MANY)];
    if (withFew.transitions === 0 || withFew.transitions !== withMany.transitions) {
      problem = `${FEW} rules found ${withFew.transitions} transitions, and ${MANY} found ${withMany.transitions}`;
    }
    few.push(withFew.perReadingUs);
    many.push(withMany.perReadingUs);
    progress(
      `round ${round + 1} of ${ROUNDS}: ${withFew.perReadingUs.toFixed(2)} and ${withMany.perReadingUs.toFixed(2)} us`,
    );
  }
  // Median of per-round ratios, because both runs of a round saw the same machine load.
  const ratio = median(many.map((us, round) => us / (few[round] ?? NaN)));
  return Promise.resolve({
    fields: {
      devices: DEVICE_COUNT,
      per_reading_us_10: Number(median(few).toFixed(3)),
      per_reading_us_1000: Number(median(many).toFixed(3)),
      ratio: Number(ratio.toFixed(3)),
    },
    lines: [
      `${DEVICE_COUNT} devices, two rules apply to each reading`,
      `${FEW} rules     ${median(few).toFixed(2)} us a reading`,
      `${MANY} rules   ${median(many).toFixed(2)} us a reading, ${ratio.toFixed(2)} times as much (target ${MAX_COST_RATIO})`,
    ],
    problems: [...(problem === undefined ? [] : [problem]), ...atMost('ratio', ratio, MAX_COST_RATIO)],
  });
}

export const rulesBench: Bench = {
  name: 'rules',
  description: '10 and 1,000 rules over readings of 10,000 devices: cost grows with those that apply',
  run: runRulesBench,
};
