import { currentUser, missingCredential, type MissingCredential } from '../../api/session.ts';
import { initSession } from '../../app/start.ts';
import { PageLayout } from '../../components/layout.tsx';
import { texts } from '../../i18n/texts.ts';
import { TwoFactorPanel } from './two-factor-panel.tsx';
import { PasswordPanel } from './password-panel.tsx';
import '../people/people.css';

/** Replaces every page until an admin has set up the required password or two-factor authentication. */
export function CredentialSetupPage({ missing }: { readonly missing: MissingCredential }) {
  const t = texts.value.people;
  const isPassword = missing === 'password-missing';
  const isSetUp = isPassword ? currentUser.value?.has_password : currentUser.value?.has_second_factor;
  const proceed = (): void => {
    missingCredential.value = undefined;
    void initSession();
  };
  return (
    <PageLayout class="people credential-setup" title={t.setupTitle}>
      <p>{t.setupRequired[missing]}</p>
      {isPassword ? <PasswordPanel isOpen={isSetUp !== true} /> : <TwoFactorPanel />}
      {isSetUp === true && (
        <button class="btn main" onClick={proceed}>
          {t.continue}
        </button>
      )}
    </PageLayout>
  );
}
