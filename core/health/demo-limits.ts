import { DEMO_SENSOR_IDS } from '../demo/demo-sensors.ts';
import { isLimit } from '../detection/rules/exceptions.ts';
import type { Rule } from '../detection/rules/rule.ts';
import type { FleetDevice } from './finding.ts';

/**
 * Gives the limits of the demo's sensors the status of their alerts. A limit is always stored as `Actual`, and health would
 * report each of them as unable to fire.
 */
export function withDemoLimitsAsExercises(rules: readonly Rule[], devices: readonly FleetDevice[]): readonly Rule[] {
  const simulated = devices.filter(({ id, status }) => status === 'Exercise' && DEMO_SENSOR_IDS.includes(id));
  if (simulated.length === 0) return rules;
  return rules.map((rule) => {
    const isDemoLimit = isLimit(rule) && simulated.some(({ id }) => rule.scope.devices?.includes(id));
    return isDemoLimit ? { ...rule, status: 'Exercise' } : rule;
  });
}
