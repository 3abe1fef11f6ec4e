import { RuleIndex, type RuleTarget } from '../../../core/detection/engine/rule-index.ts';
import { RuleStates } from '../../../core/detection/engine/rule-states.ts';
import { ruleSchema, type Rule } from '../../../core/detection/rules/rule.ts';

export const DEVICES = 10_000;
/** Of each device, one a second. */
const READINGS = 30;
const START_US = 1_700_000_000_000_000;

/** Two for each zone: one that is for the zone, and one that is for a tag that its devices have. */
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

/** Spread over all places, so that two rules apply to each device, however many there are. */
function targetsOf(rules: number): readonly RuleTarget[] {
  return Array.from({ length: DEVICES }, (_, index) => {
    const place = index % (rules / 2);
    return { device: `dev-${index}`, zones: [`zone-${place}`], tags: [`tag-${place}`] };
  });
}

/** Microseconds for each reading of many devices, to each of which two of the rules apply. */
export function measureRules(rules: number): { readonly perReadingUs: number; readonly transitions: number } {
  const index = new RuleIndex(rulesOf(rules));
  const targets = targetsOf(rules);
  const states = new RuleStates();
  let transitions = 0;
  const startedAtMs = performance.now();
  for (let second = 0; second < READINGS; second += 1) {
    const timeUs = START_US + second * 1e6;
    for (const [number, target] of targets.entries()) {
      const value = 10 * Math.sin(second / 3 + number);
      const reading = { device: target.device, metric: 'acc_z', timeUs, value };
      transitions += states.evaluate(target, index, [reading], timeUs).length;
    }
  }
  return { perReadingUs: ((performance.now() - startedAtMs) * 1000) / (DEVICES * READINGS), transitions };
}
