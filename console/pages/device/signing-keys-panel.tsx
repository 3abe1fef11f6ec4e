import { useState } from 'preact/hooks';
import type { Device } from '../../../contracts/api/devices.ts';
import { credentialsApi } from '../../../contracts/api/endpoints/credentials.ts';
import { DAY_S } from '../../../core/time/units.ts';
import { callApi } from '../../api/api.ts';
import { showToast } from '../../app/toast.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { Field, TextField, SelectField } from '../../components/form.tsx';
import { Panel } from '../../components/layout.tsx';
import { getFormText } from '../../format/form-data.ts';
import { texts } from '../../i18n/texts.ts';
import { newestKeyFirst, DeviceKeyRow } from './device-key-row.tsx';

interface AddKeyDialogProps {
  readonly device: Device;
  readonly reload: () => void;
  readonly onClose: () => void;
}

const KEY_ID = '[A-Za-z0-9_\\-]{1,32}';

/** Adds a signing key to a device, optionally expiring its other keys after an overlap period. */
function AddKeyDialog({ device, reload, onClose }: AddKeyDialogProps) {
  const t = texts.value.device;
  const add = async (form: FormData): Promise<void> => {
    const overlap = getFormText(form, 'overlap');
    const body = {
      key_id: getFormText(form, 'id'),
      public_key: getFormText(form, 'key'),
      ...(overlap !== '' && { overlap_s: Number(overlap) }),
    };
    await callApi(credentialsApi.addKey, { params: { id: device.id }, body });
    showToast(t.keyAdded);
    reload();
  };
  return (
    <Dialog title={t.addKey} submitLabel={t.addKey} onSubmit={add} onClose={onClose}>
      <TextField label={t.keyId} name="id" required pattern={KEY_ID} defaultValue={nextId(device)} spellcheck={false} />
      <Field label={t.publicKey} hint={t.publicKeyHint}>
        <textarea class="input" name="key" required rows={5} maxLength={1000} spellcheck={false} autofocus />
      </Field>
      <SelectField
        label={t.existingKeys}
        name="overlap"
        options={[
          ['', t.keepValid],
          [DAY_S, t.expireInDay],
          [0, t.expireNow],
        ]}
      />
    </Dialog>
  );
}

function nextId({ keys }: Device): string {
  const taken = new Set(keys.map(({ id }) => id));
  for (let number = keys.length + 1; ; number++) if (!taken.has(String(number))) return String(number);
}

export interface KeyPanelProps {
  readonly device: Device;
  readonly mayChange: boolean;
  readonly reload: () => void;
}

export function SigningKeysPanel({ device, mayChange, reload }: KeyPanelProps) {
  const t = texts.value.device;
  const { id: deviceId, keys } = device;
  const [isAdding, setAdding] = useState(false);
  // An online device with a single key must be signing with that key.
  const isOnly = keys.length === 1 && device.state === 'online';
  const revoke = (key: string) => callApi(credentialsApi.revokeKey, { params: { id: deviceId, key } });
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
            <DeviceKeyRow
              key={key.id}
              item={key}
              validLabel={isOnly ? t.keyActive : t.keyValid}
              onRevoke={mayChange ? () => revoke(key.id) : undefined}
              reload={reload}
            />
          ))}
        </ul>
      )}
      {isAdding && <AddKeyDialog device={device} reload={reload} onClose={() => setAdding(false)} />}
    </Panel>
  );
}
