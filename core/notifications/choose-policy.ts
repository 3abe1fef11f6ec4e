import { EARTHQUAKE_POLICY } from './earthquake/earthquake-policy.ts';
import { GENERAL_POLICY } from './general-policy.ts';
import type { NotificationPolicy } from './policy.ts';
import type { TrackedAlert } from './tracked-alert.ts';

/**
 * Every quorum gets the earthquake policy, because an earthquake is urgent before its evidence shows what it is. A quorum
 * that never estimates shaking is told of like any other alert, only sooner.
 */
export const policyOf = ({ ruleKind }: Pick<TrackedAlert, 'ruleKind'>): NotificationPolicy =>
  ruleKind === 'quorum' ? EARTHQUAKE_POLICY : GENERAL_POLICY;
