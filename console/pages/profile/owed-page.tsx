import { useEffect } from 'preact/hooks';
import { me, owed, type Owed } from '../../api/session.ts';
import { start } from '../../app/start.ts';
import { texts } from '../../i18n/texts.ts';
import { FactorPanel } from './factor-panel.tsx';
import { PasswordPanel } from './password-panel.tsx';
import '../people/people.css';

/** In place of every page, until an admin has what the platform asks for. */
export function OwedPage({ what }: { readonly what: Owed }) {
  const t = texts.value.people;
  const isPassword = what === 'password-missing';
  const has = isPassword ? me.value?.has_password : me.value?.has_second_factor;
  useEffect(() => {
    document.title = `${t.owedTitle} · Telltale`;
  }, [t]);
  const goOn = (): void => {
    owed.value = undefined;
    void start();
  };
  return (
    <main id="main" class="page people owed" tabIndex={-1}>
      <header class="page-head">
        <h1>{t.owedTitle}</h1>
      </header>
      <p>{t.owed[what]}</p>
      {isPassword ? <PasswordPanel isOpen={has !== true} /> : <FactorPanel />}
      {has === true && (
        <button class="btn main" onClick={goOn}>
          {t.goOn}
        </button>
      )}
    </main>
  );
}
