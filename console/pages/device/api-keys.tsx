import { useState } from 'preact/hooks';
import { madeApiKeySchema } from '../../../contracts/api/credentials.ts';
import { ask } from '../../api/api.ts';
import { tellFailure } from '../../app/toast.tsx';
import { textOf } from '../../format/text-of.ts';
import { Command } from '../../components/command.tsx';
import { texts } from '../../i18n/texts.ts';
import { byAge, KeyRow } from './key-row.tsx';
import type { KeysProps } from './keys.tsx';

const HOUR_S = 3600;

/** By which ingest finds the device before it looks at any signature. */
export function ApiKeys({ device, mayChange, reload }: KeysProps) {
  const t = texts.value.device;
  const [isAsking, setAsking] = useState(false);
  const [made, setMade] = useState<string | undefined>(undefined);
  const make = async (given: FormData): Promise<void> => {
    const path = `/v1/devices/${encodeURIComponent(device.id)}/api-keys`;
    const body = { overlap_s: Number(textOf(given, 'overlap')) };
    try {
      setMade((await ask(madeApiKeySchema, path, { method: 'POST', body })).api_key);
      setAsking(false);
    } catch (error) {
      tellFailure(error);
    }
    reload();
  };
  return (
    <section class="panel" aria-labelledby="api-keys">
      <header>
        <h2 id="api-keys">{t.apiKeys}</h2>
        {mayChange && !isAsking && (
          <button class="link end" onClick={() => setAsking(true)}>
            {t.newApiKey}
          </button>
        )}
      </header>
      {isAsking && (
        <form
          class="body renew"
          onSubmit={(event) => {
            event.preventDefault();
            void make(new FormData(event.currentTarget));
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
            <button type="button" class="btn" onClick={() => setAsking(false)}>
              {texts.value.frame.cancel}
            </button>
            <button class="btn main">{t.newApiKey}</button>
          </div>
        </form>
      )}
      {made !== undefined && (
        <div class="body field" role="status">
          {t.apiKeyOnce}
          <Command text={made} />
        </div>
      )}
      <ul>
        {[...device.api_keys].sort(byAge).map((key) => (
          <KeyRow
            key={key.id}
            item={key}
            holding={t.opens}
            path={mayChange ? `/v1/api-keys/${encodeURIComponent(key.id)}` : undefined}
            reload={reload}
          />
        ))}
      </ul>
    </section>
  );
}
