import { useEffect } from 'preact/hooks';
import { me, owed, type Owed } from '../../api/session.ts';
import { start } from '../../app/start.ts';
import { texts } from '../../i18n/texts.ts';
import { TwoFactorPanel } from './two-factor-panel.tsx';
import { PasswordPanel } from './password-panel.tsx';
import '../people/people.css';

/** Replaces every page until an admin has set up the required password or two-factor authentication. */
export function CredentialSetupPage({ missing }: { readonly missing: Owed }) {
  const t = texts.value.people;
  const isPassword = missing === 'password-missing';
  const isSetUp = isPassword ? me.value?.has_password : me.value?.has_second_factor;
  useEffect(() => {
    document.title = `${t.owedTitle} · Telltale`;
  }, [t]);
  const proceed = (): void => {
    owed.value = undefined;
    void start();
  };
  return (
    <main id="main" class="page people owed" tabIndex={-1}>
      <header class="page-head">
        <h1>{t.owedTitle}</h1>
      </header>
      <p>{t.owed[missing]}</p>
      {isPassword ? <PasswordPanel isOpen={isSetUp !== true} /> : <TwoFactorPanel />}
      {isSetUp === true && (
        <button class="btn main" onClick={proceed}>
          {t.goOn}
        </button>
      )}
    </main>
  );
}
