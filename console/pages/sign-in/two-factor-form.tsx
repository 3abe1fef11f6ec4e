import { signIn } from '../../api/session.ts';
import { TextField } from '../../components/form.tsx';
import { getFormText } from '../../format/form-data.ts';
import { texts } from '../../i18n/texts.ts';
import { AuthForm } from './auth-form.tsx';

/** Asks for the two-factor code after a password, link or single sign-on. */
export function TwoFactorForm({ challenge }: { readonly challenge: string }) {
  const { signIn: t, people } = texts.value;
  const submit = (data: FormData) => signIn({ method: 'code', challenge, code: getFormText(data, 'code') });
  return (
    <AuthForm
      title={t.codeTitle}
      action={people.send}
      submit={submit}
      messages={{ unauthorized: t.codeExpired, 'code-wrong': t.codeWrong }}
    >
      <TextField label={people.code} hint={t.codeHint} class="code" name="code" autocomplete="one-time-code" required />
    </AuthForm>
  );
}
