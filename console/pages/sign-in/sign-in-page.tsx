import { useState } from 'preact/hooks';
import { currentUser } from '../../api/session.ts';
import { useSignInMethods } from '../../api/use-sign-in-methods.ts';
import { saveAcknowledgeLink } from '../../app/acknowledge-link.ts';
import { Logo } from '../../app/logo.tsx';
import { twoFactorChallenge, invitationCode, startFailure } from '../../app/start.ts';
import { Icon } from '../../components/icon.tsx';
import { texts } from '../../i18n/texts.ts';
import { TwoFactorForm } from './two-factor-form.tsx';
import { ForgotPasswordForm } from './forgot-password-form.tsx';
import { SignUpForm } from './sign-up-form.tsx';
import { PasswordForm } from './password-form.tsx';
import './sign-in.css';

export function SignInPage() {
  const t = texts.value.signIn;
  return (
    <div class="sign-in">
      <main id="main">
        <span class="brand">
          <Logo />
          Telltale
        </span>
        {currentUser.value === undefined ? (
          <p role="status">{startFailure.value === 'unreachable' ? texts.value.problem.unreachable : t.opening}</p>
        ) : (
          <Forms />
        )}
      </main>
      <footer>
        <Icon name="online" /> {t.always}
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
    startFailure.value = undefined;
    choose(undefined);
  };
  return (
    <>
      {twoFactorChallenge.value !== undefined ? (
        <TwoFactorForm challenge={twoFactorChallenge.value} />
      ) : chosen === 'forgot' ? (
        <ForgotPasswordForm canSend={canSend} />
      ) : (
        <SignUpForm code={invitationCode.value} provider={provider} canSend={canSend} />
      )}
      <button class="btn bare" onClick={goBack}>
        {t.back}
      </button>
    </>
  );
}
