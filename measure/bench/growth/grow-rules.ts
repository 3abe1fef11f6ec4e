import type { BenchContext } from '../bench.ts';
import { median } from '../median.ts';
import { measureRules } from '../rules/measure-rules.ts';
import type { ScalingCurve } from './curve.ts';

const RULES = [10, 100, 1000] as const;
/** Rule counts are measured in interleaved rounds, because a shared machine's speed varies. */
const ROUNDS = 3;

export function measureRuleScaling({ stop }: BenchContext): ScalingCurve {
  const costs = new Map(RULES.map((rules): [number, number[]] => [rules, []]));
  for (const rules of RULES) measureRules(rules);
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const [rules, found] of costs) {
      stop.throwIfAborted();
      found.push(measureRules(rules).perReadingUs);
    }
  }
  return {
    ...{ name: 'rules', costOf: 'checking a reading', by: 'rules', unit: 'µs' },
    points: [...costs].map(([count, found]) => ({ count, cost: median(found) })),
    problems: [],
  };
}
