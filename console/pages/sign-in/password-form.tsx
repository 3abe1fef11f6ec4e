import { ApiError } from '../../api/api-error.ts';
import { signIn } from '../../api/session.ts';
import { isAcknowledgeLink } from '../../app/acknowledge-link.ts';
import { hasEmailCode } from '../../app/confirm-email.ts';
import { twoFactorChallenge, startFailure } from '../../app/start.ts';
import { TextField } from '../../components/form.tsx';
import { getFormText } from '../../format/form-data.ts';
import { texts } from '../../i18n/texts.ts';
import { AuthForm } from './auth-form.tsx';
import { describeSsoError } from './auth-errors.ts';

async function submit(data: FormData): Promise<void> {
  try {
    await signIn({ method: 'password', email: getFormText(data, 'email'), password: getFormText(data, 'password') });
  } catch (error) {
    if (error instanceof ApiError) twoFactorChallenge.value = error.problem?.challenge;
    throw error;
  }
}

export function PasswordForm() {
  const t = texts.value.signIn;
  const problem = startFailure.value === 'link-used' ? t.linkUsed : describeSsoError();
  return (
    <AuthForm
      title={isAcknowledgeLink() ? t.toAcknowledge : t.title}
      action={t.submit}
      submit={submit}
      messages={{ unauthorized: t.wrong }}
      problem={problem}
    >
      {hasEmailCode() && <p>{t.toConfirm}</p>}
      <TextField label={t.login} name="email" autocomplete="username" autocapitalize="none" required />
      <TextField label={t.password} name="password" type="password" autocomplete="current-password" required />
    </AuthForm>
  );
}
