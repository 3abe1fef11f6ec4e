import type { HealthFinding } from '../../../contracts/api/health.ts';
import type { SystemStatus } from '../../../contracts/api/platform.ts';
import type { Texts } from '../../i18n/en.ts';

/** Workers publish presence, so a device that has no worker appears offline although it is sending. */
const hidesPresence = ({ code, details }: Pick<HealthFinding, 'code' | 'details'>): boolean =>
  code === 'no-worker' || code === 'shards-unowned' || (details?.kind === 'way-broken' && details.link === 'worker');

export const isPresenceUnknown = (findings: readonly Pick<HealthFinding, 'code' | 'details'>[]): boolean =>
  findings.some(hidesPresence);

/** The map's device count: `6 of 7 devices online`. */
export function describeDevicesOnline(
  { online, total }: Pick<SystemStatus['devices'], 'online' | 'total'>,
  findings: readonly Pick<HealthFinding, 'code' | 'details'>[],
  t: Texts,
): { readonly text: string; readonly isOnline: boolean } {
  if (online < total && isPresenceUnknown(findings)) return { text: t.now.deviceStatusUnknown, isOnline: false };
  return { text: t.now.devicesOnline(online, total), isOnline: online > 0 };
}
