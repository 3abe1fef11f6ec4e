import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { z } from 'zod';
import { twoFactorApi } from '../../../contracts/api/endpoints/two-factor.ts';
import type { totpSecretSchema } from '../../../contracts/api/sessions.ts';
import { callApi } from '../../api/api.ts';
import { currentUser } from '../../api/session.ts';
import { withErrorToast } from '../../app/toast.tsx';
import { FormActions, TextField, Form } from '../../components/form.tsx';
import { Panel, ListRow } from '../../components/layout.tsx';
import { QrCode } from '../../components/qr-code.tsx';
import { texts } from '../../i18n/texts.ts';

type Secret = z.output<typeof totpSecretSchema>;
type PendingAction = { readonly what: 'enable'; readonly secret: Secret } | { readonly what: 'renew' | 'remove' };

export function TwoFactorPanel() {
  const t = texts.value.people;
  const [pending, setPending] = useState<PendingAction | undefined>(undefined);
  const [codes, setCodes] = useState<readonly string[]>([]);
  const isEnabled = currentUser.value?.has_second_factor === true;
  const begin = withErrorToast(async () => {
    setPending({ what: 'enable', secret: await callApi(twoFactorApi.begin) });
  });
  const send = withErrorToast(async (code: string) => {
    const body = { code };
    if (pending?.what === 'remove') await callApi(twoFactorApi.disable, { body });
    else if (pending?.what === 'renew') {
      setCodes((await callApi(twoFactorApi.renewCodes, { body })).recovery_codes);
    } else setCodes((await callApi(twoFactorApi.enable, { body })).recovery_codes);
    if (currentUser.value) currentUser.value = { ...currentUser.value, has_second_factor: pending?.what !== 'remove' };
    setPending(undefined);
  });
  return (
    <Panel id="factors" class="factors" title={t.twoFactorTitle}>
      <ul>
        <ListRow
          icon={isEnabled ? 'check' : 'late'}
          title={isEnabled ? t.authenticator : t.factorOff}
          description={isEnabled ? t.factorOnHint : t.factorOffHint}
        >
          {isEnabled ? (
            <button class="link act" onClick={() => setPending({ what: 'remove' })}>
              {t.remove}
            </button>
          ) : (
            <button class="link act" onClick={() => void begin()}>
              {t.add}
            </button>
          )}
        </ListRow>
        {isEnabled && (
          <ListRow icon="copy" title={t.recovery} description={t.recoveryHint}>
            <button class="link act" onClick={() => setPending({ what: 'renew' })}>
              {t.renew}
            </button>
          </ListRow>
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
    </Panel>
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
    <Form class="form" onSubmit={() => send(code.trim())}>
      {children}
      <TextField label={t.code} autocomplete="one-time-code" required autofocus value={code} onValueChange={setCode} />
      <FormActions submitLabel={t.verifyCode} onCancel={close} />
    </Form>
  );
}
