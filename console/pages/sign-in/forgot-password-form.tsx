import { useState } from 'preact/hooks';
import { z } from 'zod';
import { request } from '../../api/request.ts';
import { TextField } from '../../components/form.tsx';
import { getFormText } from '../../format/form-data.ts';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { texts } from '../../i18n/texts.ts';
import { AuthForm } from './auth-form.tsx';

const RESET_COMMAND = 'npx --no-install telltale accounts reset-password USERNAME';

export function ForgotPasswordForm({ canSend }: { readonly canSend: boolean }) {
  const t = texts.value.signIn;
  const [sentTo, setSentTo] = useState<string>();
  const submit = async (data: FormData): Promise<void> => {
    const email = getFormText(data, 'email');
    await request(z.unknown(), '/v1/recoveries', { method: 'POST', body: { email } });
    setSentTo(email);
  };
  return (
    <>
      <AuthForm title={t.resetTitle} action={canSend ? t.sendReset : undefined} submit={submit}>
        {canSend ? (
          <TextField label={t.email} name="email" inputMode="email" autocomplete="email" required />
        ) : (
          <p>{t.cannotSend}</p>
        )}
      </AuthForm>
      {sentTo !== undefined && <p role="status">{t.resetSent(sentTo)}</p>}
      <div class="hint">
        <p>
          {canSend && <b>{t.noEmail}</b>} {t.askAdmin}
        </p>
        <CopyableCode text={RESET_COMMAND} />
        <p>{t.firstAdmin}</p>
      </div>
    </>
  );
}
