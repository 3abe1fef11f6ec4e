import type { Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import type { BenchContext } from '../bench.ts';
import { reportFields } from '../report-fields.ts';
import { measureFormulaCost } from './measure-formulas.ts';
import { DEVICE_COUNT, measureRuleScaling } from './measure-rules.ts';

const FEW = 10;
const MANY = 1000;
const ROUNDS = 7;
const REGRESSION = {
  [`per_reading_us_${MANY}`]: {},
  ratio: { atMost: 1.5 },
  formula_ratio: { atMost: 2 },
  formula_apart_ratio: { atMost: 2 },
};

export function runRulesBench(context: BenchContext): Promise<Report> {
  const { points, ratio, problems } = measureRuleScaling([FEW, MANY], ROUNDS, context);
  const together = measureFormulaCost('together', ROUNDS, context);
  const apart = measureFormulaCost('apart', ROUNDS, context);
  const fields = {
    devices: DEVICE_COUNT,
    ...Object.fromEntries(points.map(({ count, cost }) => [`per_reading_us_${count}`, round(cost, 3)])),
    ratio: round(ratio, 3),
    threshold_us: round(together.thresholdUs, 3),
    formula_us: round(together.formulaUs, 3),
    formula_ratio: round(together.ratio, 3),
    formula_apart_ratio: round(apart.ratio, 3),
  };
  const lines = [
    `inputs apart: a formula ${apart.formulaUs.toFixed(2)} us, a threshold ${apart.thresholdUs.toFixed(2)} us`,
  ];
  const report = { fields, lines, problems: [...problems, ...together.problems, ...apart.problems] };
  return Promise.resolve(reportFields(report, { regression: REGRESSION }));
}
