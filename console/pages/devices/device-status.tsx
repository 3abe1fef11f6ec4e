import type { DeviceListItem } from '../../../contracts/api/devices.ts';
import { DeviceStateBadge } from '../../components/badges.tsx';
import { Icon } from '../../components/icon.tsx';
import { texts } from '../../i18n/texts.ts';

/** Codes that say nothing about a device that is online: retries, and requests by others, such as replaced hardware. */
const HARMLESS_REJECTIONS: ReadonlySet<string> = new Set([
  'replay-detected',
  'temporary-reduced-capacity',
  'unauthorized',
]);

/** The error code if the device is sending, but its latest message was rejected. */
export function rejectionCodeOf({ state, refused }: Pick<DeviceListItem, 'state' | 'refused'>): string | undefined {
  if (refused === null || state === 'disabled') return undefined;
  return state !== 'silent' && HARMLESS_REJECTIONS.has(refused) ? undefined : refused;
}

/** A device's state, unless maintenance or a rejection says more. */
export function DeviceStatus({ device }: { readonly device: DeviceListItem }) {
  const t = texts.value.lifeCycle;
  if (device.maintenance !== undefined && device.state !== 'disabled') {
    return (
      <span class="state">
        <Icon name="clock" />
        {t.maintenance}
      </span>
    );
  }
  if (rejectionCodeOf(device) === undefined) return <DeviceStateBadge state={device.state} heardAt={device.heard_at} />;
  return (
    <span class="state state-silent">
      <Icon name="cross" />
      {t.rejected}
    </span>
  );
}
