import { useEffect } from 'preact/hooks';
import { me, owed } from '../api/session.ts';
import { listen, stopListening } from '../live/live-alerts.ts';
import { renewPush } from '../live/push.ts';
import { PasswordResetDialog } from '../pages/profile/reset-dialog.tsx';
import { SignInPage } from '../pages/sign-in/sign-in-page.tsx';
import { Sprite } from '../components/sprite.tsx';
import { language, texts } from '../i18n/texts.ts';
import { Announcer } from './announcer.tsx';
import { Frame } from './frame.tsx';
import { openPage } from './open-pages.tsx';
import { lazy } from './lazy.tsx';
import { findPage, mayOpen } from './pages.tsx';
import { address } from './router.ts';
import { finishSignIn, start, startFailure, wasSignedIn } from './start.ts';
import { Toasts } from './toast.tsx';

const OwedPage = lazy(async () => (await import('../pages/profile/credential-setup-page.tsx')).CredentialSetupPage);

export function App() {
  useEffect(() => void start(), []);
  useEffect(() => {
    document.documentElement.lang = language.value;
  }, [language.value]);
  const who = me.value;
  const isIn = who === undefined ? wasSignedIn && startFailure.value === undefined : who !== null;
  const open = openPage();
  useEffect(() => {
    if (isIn) listen();
    else stopListening();
  }, [isIn]);
  useEffect(() => {
    if (!who) return;
    finishSignIn();
    // After a failure, the next start tries again.
    renewPush(who.handle).catch(() => undefined);
  }, [who?.id]);
  return (
    <>
      <Sprite />
      {open !== undefined ? (
        open
      ) : isIn ? (
        <Frame>
          <Page />
          {who?.is_resetting_password === true && owed.value !== 'password-missing' && (
            <PasswordResetDialog username={who.handle} />
          )}
        </Frame>
      ) : (
        <SignInPage />
      )}
      <Toasts />
      {isIn && <Announcer />}
    </>
  );
}

function Page() {
  if (owed.value !== undefined) return <OwedPage missing={owed.value} />;
  const found = findPage(address.value.pathname);
  const t = texts.value.frame;
  if (found === undefined) return <NoPage title={t.lost} hint={t.lostHint} />;
  // `me` is undefined while the session is being restored.
  if (!mayOpen(found)) return me.value ? <NoPage title={t.noAccess} hint={t.noAccessHint} /> : null;
  return <found.Page key={found.id} id={found.id} />;
}

function NoPage({ title, hint }: { readonly title: string; readonly hint: string }) {
  const t = texts.value.frame;
  return (
    <main id="main" class="page" tabIndex={-1}>
      <div class="empty">
        <h1>{title}</h1>
        <p>{hint}</p>
        <a class="btn" href="/">
          {t.toNow}
        </a>
      </div>
    </main>
  );
}
