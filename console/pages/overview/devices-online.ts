import type { HealthFinding } from '../../../contracts/api/health.ts';

/** Workers publish presence, so a device that has no worker appears offline although it is sending. */
const hidesPresence = ({ code, details }: Pick<HealthFinding, 'code' | 'details'>): boolean =>
  code === 'no-worker' || code === 'shards-unowned' || (details?.kind === 'way-broken' && details.link === 'worker');

export const isPresenceUnknown = (findings: readonly Pick<HealthFinding, 'code' | 'details'>[]): boolean =>
  findings.some(hidesPresence);
