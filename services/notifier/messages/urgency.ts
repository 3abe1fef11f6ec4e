import type { RecipientAlert } from './recipient-alert.ts';

/** How intrusively a channel should announce a message; maps to each provider's priority. */
export type Urgency = 'emergency' | 'high' | 'normal' | 'quiet';

const BY_SEVERITY = {
  Extreme: 'emergency',
  Severe: 'emergency',
  Moderate: 'high',
  Minor: 'normal',
  Unknown: 'normal',
} as const;

export function urgencyOf({ state, status, severity }: RecipientAlert): Urgency {
  if (state !== 'active') return 'quiet';
  return status === 'Actual' ? BY_SEVERITY[severity] : 'normal';
}
