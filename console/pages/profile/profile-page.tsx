import { loadCurrentUser, currentUser } from '../../api/session.ts';
import { useResource } from '../../api/use-resource.ts';
import { useSignInMethods } from '../../api/use-sign-in-methods.ts';
import { PageLayout } from '../../components/layout.tsx';
import { texts } from '../../i18n/texts.ts';
import { EmailPanel } from './email-panel.tsx';
import { TwoFactorPanel } from './two-factor-panel.tsx';
import { PasswordPanel } from './password-panel.tsx';
import { SessionPanel } from './session-panel.tsx';
import { SsoPanel } from './sso-panel.tsx';
import '../people/people.css';

/** Poll the account, because the email address is usually confirmed in another tab. */
const REFRESH_MS = 15_000;

export function ProfilePage() {
  const t = texts.value.profile;
  const methods = useSignInMethods();
  useResource('me', loadCurrentUser, REFRESH_MS);
  const account = currentUser.value;
  return (
    <PageLayout
      class="people"
      title={t.title}
      header={account && <span class="soft">{`${account.name} (${account.handle})`}</span>}
    >
      {account && (
        <div class="cols">
          <div>
            <EmailPanel account={account} canSend={methods?.password_reset !== false} />
            <PasswordPanel />
            <TwoFactorPanel />
            {methods?.provider && <SsoPanel provider={methods.provider.name} isLinked={account.has_sso} />}
          </div>
          <div>
            <SessionPanel />
          </div>
        </div>
      )}
    </PageLayout>
  );
}
