import { programOf } from '../formula/program.ts';
import type { Rule } from './rule.ts';

const NO_METRICS: readonly string[] = [];

/** The metrics that a rule names. A geofence reads positions, and a quorum the triggers of other rules. */
export function namedMetricsOf(rule: Rule): readonly string[] {
  switch (rule.kind) {
    case 'threshold':
    case 'rate':
    case 'deviation':
    case 'absence':
      return rule.scope.metrics;
    case 'formula':
      return programOf(rule).metrics;
    case 'geofence':
    case 'quorum':
      return NO_METRICS;
  }
}
