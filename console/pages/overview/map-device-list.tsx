import { useState } from 'preact/hooks';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import { DeviceStateBadge } from '../../components/badges.tsx';
import { texts } from '../../i18n/texts.ts';

/** Hidden while the devices are unknown. It stays open across that, since a slow reply is enough to cause it. */
export function MapDeviceList({ devices }: { readonly devices: readonly MapDevice[] | undefined }) {
  const [isOpen, open] = useState(false);
  if (devices === undefined) return null;
  return (
    <details class="foot disclosure" open={isOpen} onToggle={(event) => open(event.currentTarget.open)}>
      <summary>{texts.value.now.listDevices}</summary>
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
