import type { RecipientAlert } from './recipient-alert.ts';

/** How loudly a channel should announce a message. */
export type Urgency = 'emergency' | 'high' | 'normal' | 'quiet';

interface Circumstances {
  readonly isEarthquake: boolean;
  /** An earthquake warning that comes after the shaking. A delayed alert whose condition still holds is not stale. */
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
