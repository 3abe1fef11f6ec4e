import { programOf } from '../formula/program.ts';
import { ANY_METRIC } from './rule-parts.ts';
import type { Rule } from './rule.ts';

const NO_METRICS: readonly string[] = [];

/** Whether it is an absence rule for a device's last message, and for each value that another rule watches. */
export const isOfflineSwitch = (rule: Rule): boolean => rule.kind === 'absence' && rule.scope.metrics[0] === ANY_METRIC;

/**
 * The metrics that a rule names. A geofence reads positions, a quorum the triggers of other rules, and an offline switch
 * whole messages.
 */
export function namedMetricsOf(rule: Rule): readonly string[] {
  switch (rule.kind) {
    case 'threshold':
    case 'rate':
    case 'deviation':
      return rule.scope.metrics;
    case 'absence':
      return isOfflineSwitch(rule) ? NO_METRICS : rule.scope.metrics;
    case 'formula':
      return programOf(rule).metrics;
    case 'geofence':
    case 'quorum':
      return NO_METRICS;
  }
}
