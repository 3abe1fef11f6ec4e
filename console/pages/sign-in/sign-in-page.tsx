import { useState } from 'preact/hooks';
import { me } from '../../api/session.ts';
import { useSignInWays } from '../../api/use-sign-in-ways.ts';
import { saveAcknowledgeLink } from '../../app/acknowledge-link.ts';
import { Flag } from '../../app/flag.tsx';
import { challenge, invitation, startFailure } from '../../app/start.ts';
import { Icon } from '../../components/icon.tsx';
import { texts } from '../../i18n/texts.ts';
import { CodeForm } from './code-form.tsx';
import { ForgotForm } from './forgot-form.tsx';
import { JoinForm } from './join-form.tsx';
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
  const ways = useSignInWays();
  const [chosen, choose] = useState<'forgot' | 'sign-up'>();
  const provider = ways?.provider?.name;
  const canSend = ways?.password_reset !== false;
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
        {ways?.sign_up === true && (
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
        <CodeForm challenge={challenge.value} />
      ) : chosen === 'forgot' ? (
        <ForgotForm canSend={canSend} />
      ) : (
        <JoinForm code={invitation.value} provider={provider} canSend={canSend} />
      )}
      <button class="btn bare" onClick={goBack}>
        {t.back}
      </button>
    </>
  );
}
