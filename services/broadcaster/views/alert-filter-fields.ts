import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { FilterableAlert } from '../../../core/alerts/alert-filter.ts';

export interface AlertFilterFields extends FilterableAlert {
  readonly alertId: string;
  readonly subject: string;
  readonly version: number;
  readonly isEnd: boolean;
  /** The alert's key, `<rule>|<subject>`. */
  readonly field: string;
  readonly decidedUs: number;
}

export function alertFilterFieldsOf(transition: Transition): AlertFilterFields {
  return {
    severity: transition.severity,
    status: transition.status,
    rule_kind: transition.rule_kind,
    position: transition.position,
    zones: transition.zones,
    shaking: transition.evidence.shaking,
    alertId: transition.alert_id,
    subject: transition.subject,
    version: transition.version,
    isEnd: transition.kind === 'cleared' || transition.kind === 'cancelled',
    field: `${transition.rule}|${transition.subject}`,
    decidedUs: transition.decided_us,
  };
}
