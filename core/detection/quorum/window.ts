import type { QuorumRule } from '../rules/rule.ts';

/** Maximum delay from a trigger's onset to its arrival, in seconds. Later readings do not count as live. */
export const MAX_TRIGGER_DELAY_S = 60;

/** How long a trigger stays relevant, in seconds: the widest coincidence window plus the maximum delay. */
export function triggerRetentionS(rule: QuorumRule): number {
  return coincidenceWindowS(rule, 2 * rule.within_m) + MAX_TRIGGER_DELAY_S;
}

/** Maximum time between two votes of one event, in seconds, for stations `apartM` apart. */
export function coincidenceWindowS(
  { window_s: baseS, clock_uncertainty_s: clockS, wave }: Pick<QuorumRule, 'window_s' | 'clock_uncertainty_s' | 'wave'>,
  apartM: number,
): number {
  return baseS + clockS + (wave === undefined ? 0 : apartM / wave.slow_m_s);
}
