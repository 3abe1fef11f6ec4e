import { useState } from 'preact/hooks';
import { issuedApiKeySchema } from '../../../contracts/api/credentials.ts';
import { callApi } from '../../api/api.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { getFormText } from '../../format/form-data.ts';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { texts } from '../../i18n/texts.ts';
import { newestKeyFirst, KeyRow } from './key-row.tsx';
import type { KeyPanelProps } from './signing-keys-panel.tsx';

const HOUR_S = 3600;

/** Lists and rotates the API keys by which ingest identifies the device before verifying signatures. */
export function ApiKeysPanel({ device, mayChange, reload }: KeyPanelProps) {
  const t = texts.value.device;
  const [isRotating, setRotating] = useState(false);
  const [newKey, setNewKey] = useState<string | undefined>(undefined);
  const rotate = async (given: FormData): Promise<void> => {
    const path = `/v1/devices/${encodeURIComponent(device.id)}/api-keys`;
    const body = { overlap_s: Number(getFormText(given, 'overlap')) };
    try {
      setNewKey((await callApi(issuedApiKeySchema, path, { method: 'POST', body })).api_key);
      setRotating(false);
    } catch (error) {
      showErrorToast(error);
    }
    reload();
  };
  return (
    <section class="panel" aria-labelledby="api-keys">
      <header>
        <h2 id="api-keys">{t.apiKeys}</h2>
        {mayChange && !isRotating && (
          <button class="link end" onClick={() => setRotating(true)}>
            {t.newApiKey}
          </button>
        )}
      </header>
      {isRotating && (
        <form
          class="body renew"
          onSubmit={(event) => {
            event.preventDefault();
            void rotate(new FormData(event.currentTarget));
          }}
        >
          <label class="field">
            {t.othersApi}{' '}
            <select class="select" name="overlap">
              <option value={HOUR_S}>{t.othersHour}</option>
              <option value={24 * HOUR_S}>{t.othersDay}</option>
              <option value={0}>{t.othersNow}</option>
            </select>
          </label>
          <div class="do">
            <button type="button" class="btn" onClick={() => setRotating(false)}>
              {texts.value.frame.cancel}
            </button>
            <button class="btn main">{t.newApiKey}</button>
          </div>
        </form>
      )}
      {newKey !== undefined && (
        <div class="body field" role="status">
          {t.apiKeyOnce}
          <CopyableCode text={newKey} />
        </div>
      )}
      <ul>
        {[...device.api_keys].sort(newestKeyFirst).map((key) => (
          <KeyRow
            key={key.id}
            item={key}
            validLabel={t.opens}
            path={mayChange ? `/v1/api-keys/${encodeURIComponent(key.id)}` : undefined}
            reload={reload}
          />
        ))}
      </ul>
    </section>
  );
}
