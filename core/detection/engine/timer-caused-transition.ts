import type { DeviceRule } from '../rules/rule.ts';
import type { RuleTransition } from './reading-evaluation.ts';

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
export function cancellation(rule: DeviceRule, device: string, nowUs: number): TimerCausedTransition {
  const evidence = { rule_version: rule.version, readings: [] };
  const transition = { kind: 'cancelled', atUs: nowUs, severity: rule.severity, evidence } as const;
  return { rule, device, transition, place: -1, dueUs: nowUs };
}
