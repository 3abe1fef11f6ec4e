import { isRuleKind, kindHas } from '../detection/rules/rule-kinds.ts';

/**
 * Whether an alert is located at its device. A quorum is at its origin, and a geofence at a reported position. A kind of
 * a later release counts as located there, so that the device's position stays protected.
 */
export const isLocatedAtDevice = (ruleKind: string): boolean =>
  !isRuleKind(ruleKind) || kindHas(ruleKind, 'isLocatedAtDevice');
