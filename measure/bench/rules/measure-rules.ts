import { RuleIndex, type RuleTargetDevice } from '../../../core/detection/engine/rule-index.ts';
import { DeviceRuleEngine } from '../../../core/detection/engine/device-rule-engine.ts';
import { ruleSchema, type Rule } from '../../../core/detection/rules/rule.ts';
import { ReadingColumns } from '../../../core/detection/state/reading-columns.ts';
import { median } from '../../../testbed/report/statistics.ts';
import type { BenchContext } from '../bench.ts';

export const DEVICE_COUNT = 10_000;
/** Readings per device, one per second. */
const READINGS = 30;
const START_US = 1_700_000_000_000_000;

/** Creates rules in pairs: one scoped to a zone, and one to a tag shared by that zone's devices. */
function rulesOf(count: number): readonly Rule[] {
  return Array.from({ length: count }, (_, index) => {
    const place = Math.floor(index / 2);
    return ruleSchema.parse({
      kind: 'threshold',
      id: `rule-${index}`,
      version: 1,
      scope: { metrics: ['acc_z'], ...(index % 2 === 0 ? { zones: [`zone-${place}`] } : { tags: [`tag-${place}`] }) },
      severity: 'Minor',
      headline: 'Bench',
      when: 'beyond',
      limit: 9,
      clear_limit: 5,
      duration_s: 1,
    });
  });
}

/** Spreads the devices over all zones, so that exactly two rules apply to each for any rule count. */
function targetsOf(rules: number): readonly RuleTargetDevice[] {
  return Array.from({ length: DEVICE_COUNT }, (_, index) => {
    const place = index % (rules / 2);
    return { device: `dev-${index}`, zones: [`zone-${place}`], tags: [`tag-${place}`] };
  });
}

/** Measures evaluation time per reading in microseconds, with two of the `rules` applying to each device. */
function measureRuleEvaluation(rules: number): { readonly perReadingUs: number; readonly transitions: number } {
  const index = new RuleIndex(rulesOf(rules));
  const targets = targetsOf(rules);
  const states = new DeviceRuleEngine();
  const readings = new ReadingColumns();
  let transitions = 0;
  const startedAtMs = performance.now();
  for (let second = 0; second < READINGS; second += 1) {
    const timeUs = START_US + second * 1e6;
    for (const [number, target] of targets.entries()) {
      const value = 10 * Math.sin(second / 3 + number);
      const reading = { device: target.device, metric: 'acc_z', timeUs, value };
      transitions += states.evaluate(target, index, readings.load([reading]), timeUs).length;
    }
  }
  return { perReadingUs: ((performance.now() - startedAtMs) * 1000) / (DEVICE_COUNT * READINGS), transitions };
}

/**
 * The median cost for each number of rules, and the ratio of the last to the first. They are measured in interleaved
 * rounds, because a shared machine's speed varies.
 */
export function measureRuleScaling(counts: readonly number[], rounds: number, { stop, progress }: BenchContext) {
  const problems = new Set<string>();
  const costs = Array.from({ length: rounds }, (_, round) => {
    stop.throwIfAborted();
    const runs = counts.map(measureRuleEvaluation);
    const found = runs.map(({ transitions }) => transitions);
    if (found.some((each) => each === 0 || each !== found[0])) {
      problems.add(`${counts.join(', ')} rules found ${found.join(', ')} transitions`);
    }
    progress(`round ${round + 1} of ${rounds}: ${runs.map((run) => run.perReadingUs.toFixed(2)).join(', ')} us`);
    return runs.map(({ perReadingUs }) => perReadingUs);
  });
  return {
    points: counts.map((count, index) => ({ count, cost: median(costs.map((round) => round[index] ?? NaN)) })),
    // Median of per-round ratios, because the runs of a round saw the same machine load.
    ratio: median(costs.map((round) => (round.at(-1) ?? NaN) / (round[0] ?? NaN))),
    problems: [...problems],
  };
}
