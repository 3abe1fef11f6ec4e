import type { Rule } from '../detection/rules/rule.ts';
import type { Evidence, TransitionKind } from './alert.ts';

/** P-wave speeds in rock, m/s. Excludes quorums that locate sound, floods or lightning. */
export const P_WAVE_SPEED_RANGE = { min: 2000, max: 15_000 } as const;
export const NON_SEISMIC_CATEGORIES: readonly string[] = ['Met', 'Fire', 'Env', 'Infra'];

const isPWaveSpeed = (speedMS: number): boolean =>
  speedMS >= P_WAVE_SPEED_RANGE.min && speedMS <= P_WAVE_SPEED_RANGE.max;

export function isEarthquakeRule(rule: Rule): boolean {
  if (rule.kind !== 'quorum' || rule.wave === undefined) return false;
  if (NON_SEISMIC_CATEGORIES.includes(rule.cap?.category ?? '')) return false;
  return isPWaveSpeed(rule.wave.fast_m_s);
}

/**
 * @param rule undefined if unavailable; any located quorum alert then counts as an earthquake, so that no warning is
 * withheld
 */
export function isEarthquake(
  transition: { readonly rule_kind: string; readonly kind: TransitionKind; readonly evidence: Evidence },
  rule: Rule | undefined,
): boolean {
  if (transition.rule_kind !== 'quorum') return false;
  if (transition.evidence.shaking !== undefined) return true;
  const isLocated = transition.evidence.origin !== undefined;
  if (rule === undefined) return isLocated;
  // The cancellation of an alert orphaned by a worker crash has no origin.
  return isEarthquakeRule(rule) && (isLocated || transition.kind === 'cancelled');
}

/** The same for an alert of the REST API. */
export function isEarthquakeAlert(alert: {
  readonly shaking?: object | undefined;
  readonly wave: { readonly fast_m_s: number } | null;
}): boolean {
  return alert.shaking !== undefined || isPWaveSpeed(alert.wave?.fast_m_s ?? 0);
}
