import { DeviceRuleEngine } from '../../../core/detection/engine/device-rule-engine.ts';
import { ReadingColumns } from '../../../core/detection/state/reading-columns.ts';
import { RuleIndex } from '../../../core/detection/engine/rule-index.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { median } from '../../../testbed/report/statistics.ts';
import type { BenchContext } from '../bench.ts';

const DEVICE_COUNT = 2000;
/** Times at which each device measures, one second apart. */
const TIMES = 30;
const START_US = 1_700_000_000_000_000;
const RETURN_CELSIUS = 40;

const COMMON = { id: 'rule', version: 1, severity: 'Minor', headline: 'Bench', when: 'above', duration_s: 1 };
/** The return temperature is constant, so both rules raise the same alerts. */
const THRESHOLD = new RuleIndex([
  ruleSchema.parse({ ...COMMON, kind: 'threshold', scope: { metrics: ['supply'] }, limit: 49, clear_limit: 45 }),
]);
const FORMULA = new RuleIndex([
  ruleSchema.parse({
    ...COMMON,
    kind: 'formula',
    formula: 's - r',
    inputs: { s: { metric: 'supply', unit: 'Cel', max_age_s: 900 }, r: { metric: 'return', unit: 'Cel' } },
    limit: 9,
    clear_limit: 5,
  }),
]);

/** Which metrics each message of one time has. */
const ARRIVALS = { together: [['supply', 'return']], apart: [['supply'], ['return']] } as const;
type Arrival = keyof typeof ARRIVALS;

/**
 * Measures the rule's own time for the two readings of one time, in microseconds. Loading the readings and holding their
 * values cost the same for every rule, so a run without rules is subtracted.
 */
function measure(rules: RuleIndex, arrival: Arrival): { readonly costUs: number; readonly transitions: number } {
  const targets = Array.from({ length: DEVICE_COUNT }, (_, index) => ({ device: `dev-${index}`, zones: [], tags: [] }));
  const states = new DeviceRuleEngine();
  const readings = new ReadingColumns();
  let transitions = 0;
  const startedAtMs = performance.now();
  for (let second = 0; second < TIMES; second += 1) {
    const timeUs = START_US + second * 1e6;
    const message = { readings, arrivedUs: timeUs, receivedUs: timeUs, createdUs: timeUs };
    for (const [number, target] of targets.entries()) {
      const { device } = target;
      const values = { supply: RETURN_CELSIUS + 10 * Math.sin(second / 3 + number), return: RETURN_CELSIUS };
      for (const metrics of ARRIVALS[arrival]) {
        readings.load(metrics.map((metric) => ({ device, metric, timeUs, value: values[metric], unit: 'Cel' })));
        transitions += states.evaluate(target, rules, readings, timeUs).length;
        states.series.record(device, message, Infinity);
      }
    }
  }
  return { costUs: ((performance.now() - startedAtMs) * 1000) / (DEVICE_COUNT * TIMES), transitions };
}

/** The median cost of a formula of two inputs and of a threshold, and the median of their ratios in interleaved rounds. */
export function measureFormulaCost(arrival: Arrival, rounds: number, { stop, progress }: BenchContext) {
  const problems = new Set<string>();
  const costs = Array.from({ length: rounds }, (_, round) => {
    stop.throwIfAborted();
    const { costUs: sharedUs } = measure(new RuleIndex([]), arrival);
    const threshold = measure(THRESHOLD, arrival);
    const formula = measure(FORMULA, arrival);
    if (threshold.transitions === 0 || formula.transitions !== threshold.transitions)
      problems.add(`the formula found ${formula.transitions} transitions, and the threshold ${threshold.transitions}`);
    const cost = { thresholdUs: threshold.costUs - sharedUs, formulaUs: formula.costUs - sharedUs };
    progress(`inputs ${arrival}, round ${round + 1}: ${cost.thresholdUs.toFixed(2)}, ${cost.formulaUs.toFixed(2)} us`);
    return cost;
  });
  return {
    thresholdUs: median(costs.map(({ thresholdUs }) => thresholdUs)),
    formulaUs: median(costs.map(({ formulaUs }) => formulaUs)),
    ratio: median(costs.map(({ thresholdUs, formulaUs }) => formulaUs / thresholdUs)),
    problems: [...problems],
  };
}
