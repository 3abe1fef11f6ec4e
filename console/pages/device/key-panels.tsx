import { useState } from 'preact/hooks';
import type { Device } from '../../../contracts/api/devices.ts';
import { credentialsApi } from '../../../contracts/api/endpoints/credentials.ts';
import { DAY_S, HOUR_S } from '../../../core/time/units.ts';
import { callApi } from '../../api/api.ts';
import { showToast } from '../../app/toast.tsx';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { ConfirmButton } from '../../components/dialog.tsx';
import { Field, SelectField, TextField } from '../../components/form.tsx';
import { Panel } from '../../components/layout.tsx';
import { getFormText } from '../../format/form-data.ts';
import { texts } from '../../i18n/texts.ts';
import { KeyList } from './key-list.tsx';

const KEY_ID = '[A-Za-z0-9_\\-]{1,32}';

interface KeyPanelProps {
  readonly device: Device;
  readonly mayChange: boolean;
  readonly reload: () => void;
}

function nextId({ keys }: Device): string {
  const taken = new Set(keys.map(({ id }) => id));
  for (let number = keys.length + 1; ; number++) if (!taken.has(String(number))) return String(number);
}

export function SigningKeysPanel({ device, mayChange, reload }: KeyPanelProps) {
  const t = texts.value.device;
  const { id, keys } = device;
  // An online device with a single key must be signing with that key.
  const isOnly = keys.length === 1 && device.state === 'online';
  const add = async (form: FormData): Promise<void> => {
    const overlap = getFormText(form, 'overlap');
    const body = {
      key_id: getFormText(form, 'id'),
      public_key: getFormText(form, 'key'),
      ...(overlap !== '' && { overlap_s: Number(overlap) }),
    };
    await callApi(credentialsApi.addKey, { params: { id }, body });
    showToast(t.keyAdded);
    reload();
  };
  const addButton = (
    <ConfirmButton class="link end" label={t.addKey} title={t.addKey} submitLabel={t.addKey} onSubmit={add}>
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
    </ConfirmButton>
  );
  return (
    <Panel id="keys" title={t.keys} header={mayChange && addButton}>
      {keys.length === 0 && <p class="body soft">{t.noKey}</p>}
      <KeyList
        {...{ keys, mayChange, reload }}
        validLabel={isOnly ? t.keyActive : t.keyValid}
        revoke={(key) => callApi(credentialsApi.revokeKey, { params: { id, key } })}
      />
    </Panel>
  );
}

/** The keys by which ingest identifies the device before it verifies signatures. */
export function ApiKeysPanel({ device, mayChange, reload }: KeyPanelProps) {
  const t = texts.value.device;
  const [newKey, setNewKey] = useState<string>();
  const rotate = async (form: FormData): Promise<void> => {
    const body = { overlap_s: Number(getFormText(form, 'overlap')) };
    setNewKey((await callApi(credentialsApi.rotateApiKey, { params: { id: device.id }, body })).api_key);
    reload();
  };
  const rotateButton = (
    <ConfirmButton
      class="link end"
      label={t.rotateApiKey}
      title={t.apiKeys}
      submitLabel={t.rotateApiKey}
      onSubmit={rotate}
    >
      <SelectField
        label={t.existingApiKeys}
        name="overlap"
        options={[
          [HOUR_S, t.expireInHour],
          [DAY_S, t.expireInDay],
          [0, t.expireNow],
        ]}
      />
    </ConfirmButton>
  );
  return (
    <Panel id="api-keys" title={t.apiKeys} header={mayChange && rotateButton}>
      {newKey !== undefined && (
        <div class="body field" role="status">
          {t.apiKeyOnce}
          <CopyableCode text={newKey} />
        </div>
      )}
      <KeyList
        {...{ mayChange, reload }}
        keys={device.api_keys}
        validLabel={t.apiKeyValid}
        revoke={(id) => callApi(credentialsApi.revokeApiKey, { params: { id } })}
      />
    </Panel>
  );
}
