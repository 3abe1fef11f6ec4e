import { useState } from 'preact/hooks';
import { me } from '../../api/session.ts';
import { useSignInWays } from '../../api/use-sign-in-ways.ts';
import { saveAcknowledgeLink } from '../../app/acknowledge-link.ts';
import { Flag } from '../../app/flag.tsx';
import { challenge, invitation, startFailure } from '../../app/start.ts';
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
          <Flag />
          Telltale
        </span>
        {me.value === undefined ? (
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
  const methods = useSignInWays();
  const [chosen, choose] = useState<'forgot' | 'sign-up'>();
  const provider = methods?.provider?.name;
  const canSend = methods?.password_reset !== false;
  if (challenge.value === undefined && invitation.value === undefined && chosen === undefined) {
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
    challenge.value = undefined;
    invitation.value = undefined;
    startFailure.value = undefined;
    choose(undefined);
  };
  return (
    <>
      {challenge.value !== undefined ? (
        <TwoFactorForm challenge={challenge.value} />
      ) : chosen === 'forgot' ? (
        <ForgotPasswordForm canSend={canSend} />
      ) : (
        <SignUpForm code={invitation.value} provider={provider} canSend={canSend} />
      )}
      <button class="btn bare" onClick={goBack}>
        {t.back}
      </button>
    </>
  );
}
