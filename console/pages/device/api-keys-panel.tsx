import { useState } from 'preact/hooks';
import { credentialsApi } from '../../../contracts/api/endpoints/credentials.ts';
import { HOUR_S } from '../../../core/time/units.ts';
import { callApi } from '../../api/api.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { Form, FormActions, SelectField } from '../../components/form.tsx';
import { Panel } from '../../components/layout.tsx';
import { getFormText } from '../../format/form-data.ts';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { texts } from '../../i18n/texts.ts';
import { newestKeyFirst, DeviceKeyRow } from './device-key-row.tsx';
import type { KeyPanelProps } from './signing-keys-panel.tsx';

/** Lists and rotates the API keys by which ingest identifies the device before verifying signatures. */
export function ApiKeysPanel({ device, mayChange, reload }: KeyPanelProps) {
  const t = texts.value.device;
  const [isRotating, setRotating] = useState(false);
  const [newKey, setNewKey] = useState<string | undefined>(undefined);
  const rotate = async (form: FormData): Promise<void> => {
    const body = { overlap_s: Number(getFormText(form, 'overlap')) };
    try {
      setNewKey((await callApi(credentialsApi.rotateApiKey, { params: { id: device.id }, body })).api_key);
      setRotating(false);
    } catch (error) {
      showErrorToast(error);
    }
    reload();
  };
  return (
    <Panel
      id="api-keys"
      title={t.apiKeys}
      header={
        mayChange &&
        !isRotating && (
          <button class="link end" onClick={() => setRotating(true)}>
            {t.rotateApiKey}
          </button>
        )
      }
    >
      {isRotating && (
        <Form class="body renew" onSubmit={rotate}>
          <SelectField
            label={t.existingApiKeys}
            name="overlap"
            options={[
              [HOUR_S, t.expireInHour],
              [24 * HOUR_S, t.expireInDay],
              [0, t.expireNow],
            ]}
          />
          <FormActions submitLabel={t.rotateApiKey} onCancel={() => setRotating(false)} />
        </Form>
      )}
      {newKey !== undefined && (
        <div class="body field" role="status">
          {t.apiKeyOnce}
          <CopyableCode text={newKey} />
        </div>
      )}
      <ul>
        {[...device.api_keys].sort(newestKeyFirst).map((key) => (
          <DeviceKeyRow
            key={key.id}
            item={key}
            validLabel={t.apiKeyValid}
            onRevoke={mayChange ? () => callApi(credentialsApi.revokeApiKey, { params: { id: key.id } }) : undefined}
            reload={reload}
          />
        ))}
      </ul>
    </Panel>
  );
}
