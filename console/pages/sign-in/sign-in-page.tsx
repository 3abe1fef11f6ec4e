import { useState } from 'preact/hooks';
import { sessionsApi } from '../../../contracts/api/endpoints/sessions.ts';
import { ApiError } from '../../api/api-error.ts';
import { request } from '../../api/request.ts';
import { currentUser, signIn } from '../../api/session.ts';
import { useSignInMethods } from '../../api/use-sign-in-methods.ts';
import { saveAcknowledgeLink, isAcknowledgeLink } from '../../app/acknowledge-link.ts';
import { hasEmailConfirmationCode } from '../../app/confirm-email.ts';
import { Logo } from '../../app/logo.tsx';
import { twoFactorChallenge, invitationCode, startupSignInFailure } from '../../app/start.ts';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { TextField } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { getFormText } from '../../format/form-data.ts';
import { texts } from '../../i18n/texts.ts';
import { describeSsoError } from './auth-errors.ts';
import { AuthForm } from './auth-form.tsx';
import { SignUpForm } from './sign-up-form.tsx';
import './sign-in.css';

const RESET_COMMAND = 'npx --no-install telltale accounts reset-password USERNAME';

function ForgotPasswordForm({ canSend }: { readonly canSend: boolean }) {
  const t = texts.value.signIn;
  const [sentTo, setSentTo] = useState<string>();
  const submit = async (data: FormData): Promise<void> => {
    const email = getFormText(data, 'email');
    await request(sessionsApi.requestReset, { body: { email } });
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

export function SignInPage() {
  const failure = startupSignInFailure.value;
  const t = texts.value.signIn;
  return (
    <div class="sign-in">
      <main id="main">
        <span class="brand">
          <Logo />
          Telltale
        </span>
        {currentUser.value === undefined ? (
          <p role="status">
            {failure === 'unreachable' || failure === 'unavailable' ? texts.value.problem[failure] : t.signingIn}
          </p>
        ) : (
          <Forms />
        )}
      </main>
      <footer>
        <Icon name="bell" /> {t.notificationsNote}
      </footer>
    </div>
  );
}

function Forms() {
  const t = texts.value.signIn;
  const methods = useSignInMethods();
  const [chosen, choose] = useState<'forgot' | 'sign-up'>();
  const provider = methods?.provider?.name;
  const canSend = methods?.password_reset !== false;
  if (twoFactorChallenge.value === undefined && invitationCode.value === undefined && chosen === undefined) {
    return (
      <>
        {methods?.public_page === true && (
          <a class="btn" href="/public">
            {t.publicPage}
          </a>
        )}
        <PasswordForm />
        {provider !== undefined && (
          <a class="btn" href="/v1/sessions/provider" onClick={saveAcknowledgeLink}>
            {t.withProvider(provider)}
          </a>
        )}
        <button class="btn bare" onClick={() => choose('forgot')}>
          {t.forgot}
        </button>
        {methods?.sign_up === true && (
          <button class="btn bare" onClick={() => choose('sign-up')}>
            {t.join}
          </button>
        )}
      </>
    );
  }
  const goBack = (): void => {
    twoFactorChallenge.value = undefined;
    invitationCode.value = undefined;
    startupSignInFailure.value = undefined;
    choose(undefined);
  };
  const chooseForm = () => {
    if (twoFactorChallenge.value !== undefined) return <TwoFactorForm challenge={twoFactorChallenge.value} />;
    if (chosen === 'forgot') return <ForgotPasswordForm canSend={canSend} />;
    return <SignUpForm code={invitationCode.value} provider={provider} canSend={canSend} />;
  };
  return (
    <>
      {chooseForm()}
      <button class="btn bare" onClick={goBack}>
        {t.back}
      </button>
    </>
  );
}

async function submit(data: FormData): Promise<void> {
  try {
    await signIn({ method: 'password', email: getFormText(data, 'email'), password: getFormText(data, 'password') });
  } catch (error) {
    if (error instanceof ApiError) twoFactorChallenge.value = error.problem?.challenge;
    throw error;
  }
}

function PasswordForm() {
  const t = texts.value.signIn;
  const problem = startupSignInFailure.value === 'link-used' ? t.linkUsed : describeSsoError();
  return (
    <AuthForm
      title={isAcknowledgeLink() ? t.reasonAcknowledge : t.title}
      action={t.submit}
      submit={submit}
      messages={{ unauthorized: t.wrongCredentials }}
      problem={problem}
    >
      {hasEmailConfirmationCode() && <p>{t.reasonConfirmEmail}</p>}
      <TextField label={t.login} name="email" autocomplete="username" autocapitalize="none" required />
      <TextField label={t.password} name="password" type="password" autocomplete="current-password" required />
    </AuthForm>
  );
}

function TwoFactorForm({ challenge }: { readonly challenge: string }) {
  const { signIn: t, people } = texts.value;
  const submit = (data: FormData) => signIn({ method: 'code', challenge, code: getFormText(data, 'code') });
  return (
    <AuthForm
      title={t.codeTitle}
      action={people.verifyCode}
      submit={submit}
      messages={{ unauthorized: t.codeExpired, 'code-wrong': t.codeWrong }}
    >
      <TextField label={people.code} hint={t.codeHint} class="code" name="code" autocomplete="one-time-code" required />
    </AuthForm>
  );
}
