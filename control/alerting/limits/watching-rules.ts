import { isDeviceInRuleScope } from '../../../core/detection/engine/rule-index.ts';
import { withExceptions, type ScopedDevice } from '../../../core/detection/rules/exceptions.ts';
import { isOfflineSwitch, namedMetricsOf } from '../../../core/detection/rules/rule-metrics.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';

export const rulesWatching = (rules: readonly Rule[], target: ScopedDevice): readonly Rule[] =>
  withExceptions(rules).filter((rule) => rule.enabled && rule.kind !== 'quorum' && isDeviceInRuleScope(rule, target));

export const rulesReading = (rules: readonly Rule[], metric: string): readonly Rule[] =>
  rules.filter((rule) => namedMetricsOf(rule).includes(metric));

/** @param watching the rules that watch the device */
export const detectsSilence = (watching: readonly Rule[], metric: string): boolean =>
  [...rulesReading(watching, metric), ...watching.filter(isOfflineSwitch)].some(
    (rule) => rule.kind === 'absence' && rule.emits === 'alert' && rule.status === 'Actual',
  );
