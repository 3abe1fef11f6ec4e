import { RuleIndex, type RuleTargetDevice } from '../../../core/detection/engine/rule-index.ts';
import { DeviceRuleEngine } from '../../../core/detection/engine/device-rule-engine.ts';
import { ruleSchema, type Rule } from '../../../core/detection/rules/rule.ts';
import { ReadingColumns } from '../../../core/detection/engine/reading-columns.ts';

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
export function measureRuleEvaluation(rules: number): { readonly perReadingUs: number; readonly transitions: number } {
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
