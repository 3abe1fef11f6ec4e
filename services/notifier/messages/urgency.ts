import type { RecipientAlert } from './recipient-alert.ts';

/** How intrusively a channel should announce a message; maps to each provider's priority. */
export type Urgency = 'emergency' | 'high' | 'normal' | 'quiet';

interface Circumstances {
  readonly isEarthquake: boolean;
  /** True for an earthquake warning that arrives after the shaking, but not for other delayed alerts. */
  readonly isStale: boolean;
}

const BY_SEVERITY = {
  Extreme: 'emergency',
  Severe: 'emergency',
  Moderate: 'high',
  Minor: 'normal',
  Unknown: 'normal',
} as const;

export function urgencyOf(
  { state, status, severity }: RecipientAlert,
  { isEarthquake, isStale }: Circumstances,
): Urgency {
  if (state !== 'active' || isStale) return 'quiet';
  if (status !== 'Actual') return 'normal';
  return isEarthquake ? 'emergency' : BY_SEVERITY[severity];
}
