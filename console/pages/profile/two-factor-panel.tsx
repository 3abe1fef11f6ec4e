import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { z } from 'zod';
import { totpSecretSchema, recoveryCodesSchema } from '../../../contracts/api/sessions.ts';
import { callApi } from '../../api/api.ts';
import { currentUser } from '../../api/session.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { Icon } from '../../components/icon.tsx';
import { QrCode } from '../../components/qr-code.tsx';
import { texts } from '../../i18n/texts.ts';

const PATH = '/v1/me/second-factor';

type Secret = z.output<typeof totpSecretSchema>;
/** The action that is waiting for a one-time code. */
type PendingAction = { readonly what: 'enable'; readonly secret: Secret } | { readonly what: 'renew' | 'remove' };

export function TwoFactorPanel() {
  const t = texts.value.people;
  const [pending, setPending] = useState<PendingAction | undefined>(undefined);
  const [codes, setCodes] = useState<readonly string[]>([]);
  const isEnabled = currentUser.value?.has_second_factor === true;
  const begin = async (): Promise<void> => {
    try {
      setPending({ what: 'enable', secret: await callApi(totpSecretSchema, PATH, { method: 'POST' }) });
    } catch (error) {
      showErrorToast(error);
    }
  };
  const send = async (code: string): Promise<void> => {
    const body = { code };
    try {
      if (pending?.what === 'remove') await callApi(z.unknown(), PATH, { method: 'DELETE', body });
      else if (pending?.what === 'renew') {
        setCodes(
          (await callApi(recoveryCodesSchema, '/v1/me/recovery-codes', { method: 'POST', body })).recovery_codes,
        );
      } else setCodes((await callApi(recoveryCodesSchema, PATH, { method: 'PUT', body })).recovery_codes);
      if (currentUser.value)
        currentUser.value = { ...currentUser.value, has_second_factor: pending?.what !== 'remove' };
      setPending(undefined);
    } catch (error) {
      showErrorToast(error);
    }
  };
  return (
    <section class="panel factors" aria-labelledby="factors">
      <header>
        <h2 id="factors">{t.factors}</h2>
      </header>
      <ul>
        <li class="row">
          <Icon name={isEnabled ? 'check' : 'late'} />
          <div>
            <h3>{isEnabled ? t.authenticator : t.factorOff}</h3>
            <p>{isEnabled ? t.factorOnHint : t.factorOffHint}</p>
          </div>
          {isEnabled ? (
            <button class="link act" onClick={() => setPending({ what: 'remove' })}>
              {t.remove}
            </button>
          ) : (
            <button class="link act" onClick={() => void begin()}>
              {t.add}
            </button>
          )}
        </li>
        {isEnabled && (
          <li class="row">
            <Icon name="copy" />
            <div>
              <h3>{t.recovery}</h3>
              <p>{t.recoveryHint}</p>
            </div>
            <button class="link act" onClick={() => setPending({ what: 'renew' })}>
              {t.renew}
            </button>
          </li>
        )}
      </ul>
      {pending !== undefined && (
        <CodeForm send={(code) => void send(code)} close={() => setPending(undefined)}>
          {pending.what === 'enable' && (
            <>
              <p>{t.scan}</p>
              <QrCode text={pending.secret.uri} label={t.qr} />
              <code class="mono">{pending.secret.secret}</code>
            </>
          )}
        </CodeForm>
      )}
      {codes.length > 0 && (
        <div class="form" role="status">
          <p>{t.saveCodes}</p>
          <ol class="codes mono">
            {codes.map((code) => (
              <li key={code}>{code}</li>
            ))}
          </ol>
          <button class="btn main" onClick={() => setCodes([])}>
            {t.done}
          </button>
        </div>
      )}
    </section>
  );
}

interface CodeFormProps {
  readonly send: (code: string) => void;
  readonly close: () => void;
  readonly children: ComponentChildren;
}

function CodeForm({ send, close, children }: CodeFormProps) {
  const t = texts.value.people;
  const [code, setCode] = useState('');
  return (
    <form
      class="form"
      onSubmit={(event) => {
        event.preventDefault();
        send(code.trim());
      }}
    >
      {children}
      <label class="field">
        {t.code}{' '}
        <input
          class="input"
          autocomplete="one-time-code"
          required
          autofocus
          value={code}
          onInput={(event) => setCode(event.currentTarget.value)}
        />
      </label>
      <div class="do">
        <button type="button" class="btn" onClick={close}>
          {texts.value.frame.cancel}
        </button>
        <button class="btn main">{t.send}</button>
      </div>
    </form>
  );
}
