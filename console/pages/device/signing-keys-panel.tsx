import { useState } from 'preact/hooks';
import type { Device } from '../../../contracts/api/devices.ts';
import { Panel } from '../../components/layout.tsx';
import { texts } from '../../i18n/texts.ts';
import { AddKeyDialog } from './add-key-dialog.tsx';
import { newestKeyFirst, KeyRow } from './key-row.tsx';

export interface KeyPanelProps {
  readonly device: Device;
  readonly mayChange: boolean;
  readonly reload: () => void;
}

/** Lists the public keys that verify the device's signatures. */
export function SigningKeysPanel({ device, mayChange, reload }: KeyPanelProps) {
  const t = texts.value.device;
  const { id: deviceId, keys } = device;
  const [isAdding, setAdding] = useState(false);
  // An online device with a single key must be signing with that key.
  const isOnly = keys.length === 1 && device.state === 'online';
  const pathOf = (id: string): string => `/v1/devices/${encodeURIComponent(deviceId)}/keys/${encodeURIComponent(id)}`;
  return (
    <Panel
      id="keys"
      title={t.keys}
      header={
        mayChange && (
          <button class="link end" onClick={() => setAdding(true)}>
            {t.addKey}
          </button>
        )
      }
    >
      {keys.length === 0 ? (
        <p class="description body">{t.noKey}</p>
      ) : (
        <ul>
          {[...keys].sort(newestKeyFirst).map((key) => (
            <KeyRow
              key={key.id}
              item={key}
              validLabel={isOnly ? t.keyActive : t.signs}
              path={mayChange ? pathOf(key.id) : undefined}
              reload={reload}
            />
          ))}
        </ul>
      )}
      {isAdding && <AddKeyDialog device={device} reload={reload} onClose={() => setAdding(false)} />}
    </Panel>
  );
}
