import { useState } from 'preact/hooks';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import type { SystemStatus } from '../../../contracts/api/platform.ts';
import { Icon } from '../../components/icon.tsx';
import { DeviceStateBadge } from '../../components/badges.tsx';
import { texts } from '../../i18n/texts.ts';
import { health } from '../../live/health.ts';
import { describeDevicesOnline } from './devices-online.ts';

interface Props {
  readonly devices: readonly MapDevice[] | undefined;
  readonly platform: SystemStatus | undefined;
}

/** Hidden while the devices are unknown. It stays open across that, since a slow reply is enough to cause it. */
export function MapDeviceList({ devices, platform }: Props) {
  const [isOpen, open] = useState(false);
  if (devices === undefined) return null;
  if (platform === undefined) return <p class="foot" />;
  const { text, isOnline } = describeDevicesOnline(platform.devices, health.value?.findings ?? [], texts.value);
  return (
    <details class="foot" open={isOpen} onToggle={(event) => open(event.currentTarget.open)}>
      <summary data-online={isOnline ? '' : undefined}>
        <Icon name={isOnline ? 'online' : 'silent'} /> {text}
      </summary>
      {isOpen && (
        <ul class="on-map">
          {devices.map(({ id, name, state, heard_at: heardAt }) => (
            <li key={id}>
              <a href={`/devices/${encodeURIComponent(id)}`}>{name ?? id}</a>
              <DeviceStateBadge state={state} heardAt={heardAt} />
            </li>
          ))}
        </ul>
      )}
    </details>
  );
}
