import type { EndReason } from '../../alerts/alert.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { endEvidenceOf } from '../evaluation/evidence.ts';
import type { RuleTransition } from '../state/reading-evaluation.ts';
import { isCondition, type RuleState } from '../kinds/rule-state.ts';

/** A transition caused by a timer, or by a change of the rule or of the device's zones or tags. */
export interface TimerCausedTransition {
  readonly rule: DeviceRule;
  readonly device: string;
  readonly transition: RuleTransition;
  readonly place: number;
  /** When the transition was due, Unix microseconds by the server's clock. Every worker computes the same value. */
  readonly dueUs: number;
}

/** Its place is before that of any timer which the same change makes due at once. */
export function cancellation(
  rule: DeviceRule,
  { device, state }: { readonly device: string; readonly state: RuleState | undefined },
  endReason: EndReason,
  nowUs: number,
): TimerCausedTransition {
  const evidence = isCondition(state) ? endEvidenceOf(rule, state) : { rule_version: rule.version, readings: [] };
  const transition = { kind: 'cancelled', atUs: nowUs, severity: rule.severity, evidence, endReason } as const;
  return { rule, device, transition, place: -1, dueUs: nowUs };
}
