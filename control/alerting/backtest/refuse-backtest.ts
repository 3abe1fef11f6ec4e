import { isOfflineSwitch } from '../../../core/detection/rules/rule-metrics.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';

/** Why the rule cannot be backtested, if it cannot. */
export function explainRefusedBacktest(rule: Rule): string | undefined {
  if (!isOfflineSwitch(rule)) return undefined;
  return (
    `the offline switch ${rule.id} cannot be backtested, because it depends on the intervals that the worker learns ` +
    'and on what other rules watch. Backtest an absence rule that names its metrics instead'
  );
}
