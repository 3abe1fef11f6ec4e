import type { Loudness } from '../../../core/place-warning/decide.ts';
import type { RecipientAlert } from './recipient-alert.ts';

/** How intrusively a channel should announce a message; maps to each provider's priority. */
export type Urgency = 'emergency' | 'high' | 'normal' | 'quiet';

interface Circumstances {
  readonly isEarthquake: boolean;
  /** True for an earthquake warning that arrives after the shaking, but not for other delayed alerts. */
  readonly isStale: boolean;
  /** For an earthquake on a route with `urgency_by_shaking`. */
  readonly loudness: Loudness | undefined;
}

const BY_SEVERITY = {
  Extreme: 'emergency',
  Severe: 'emergency',
  Moderate: 'high',
  Minor: 'normal',
  Unknown: 'normal',
} as const;

const BY_LOUDNESS = { act: 'emergency', aware: 'normal', silent: 'quiet' } as const;

export function urgencyOf(
  { state, status, severity }: RecipientAlert,
  { isEarthquake, isStale, loudness }: Circumstances,
): Urgency {
  // An emergency rings until its alert ends, so it is only for a real alert that has not.
  if (loudness !== undefined && (loudness !== 'act' || (state === 'active' && status === 'Actual')))
    return BY_LOUDNESS[loudness];
  if (state !== 'active' || isStale) return 'quiet';
  if (status !== 'Actual') return 'normal';
  return isEarthquake ? 'emergency' : BY_SEVERITY[severity];
}
