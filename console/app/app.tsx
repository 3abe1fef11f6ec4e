import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { currentUser, missingCredential } from '../api/session.ts';
import { IconSprite } from '../components/icon-sprite.tsx';
import { language, texts } from '../i18n/texts.ts';
import { connectAlertStream, disconnectAlertStream, latestTransition } from '../live/live-alerts.ts';
import { renewPushSubscription } from '../live/push.ts';
import { PasswordResetDialog } from '../pages/profile/reset-dialog.tsx';
import { SignInPage } from '../pages/sign-in/sign-in-page.tsx';
import { syncAccountLanguage } from './account-language.ts';
import { AppLayout } from './app-layout.tsx';
import { homePath } from './front-page.ts';
import { lazy } from './lazy.tsx';
import { findPage, mayOpenPage } from './pages.tsx';
import { currentUrl } from './router.ts';
import { finishSignIn, initSession, startupSignInFailure, isSessionExpected } from './start.ts';
import { Toasts } from './toast.tsx';

const Unsubscribe = lazy(async () => (await import('../pages/public/unsubscribe-page.tsx')).UnsubscribePage);
const Acknowledge = lazy(async () => (await import('../pages/public/acknowledge-page.tsx')).AcknowledgePage);
const DrillResponse = lazy(async () => (await import('../pages/public/drill-response-page.tsx')).DrillResponsePage);

/** Returns the page for the current URL if it needs no sign-in, otherwise undefined. */
function findPublicPage(): JSX.Element | undefined {
  const { pathname, hash } = currentUrl.value;
  const [, section = '', token = ''] = pathname.split('/');
  if (section === 'drills' && hash.startsWith('#got=')) return <DrillResponse />;
  if (section === 'alerts' && hash.startsWith('#acknowledge='))
    return <Acknowledge key={hash} token={hash.slice('#acknowledge='.length)} />;
  return section === 'leave' ? <Unsubscribe token={token} /> : undefined;
}

const MIN_INTERVAL_MS = 5000;

/**
 * Announces new alerts and changes of severity to screen readers, at most once every five seconds because each
 * announcement interrupts the user.
 */
function AlertAnnouncer() {
  const [announcement, setAnnouncement] = useState('');
  useEffect(() => {
    const severities = new Map<string, string>();
    let last = -Infinity;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const unsubscribe = latestTransition.subscribe((alert) => {
      if (alert === undefined) return;
      const previous = severities.get(alert.alert_id);
      if (alert.kind === 'cleared' || alert.kind === 'cancelled') return void severities.delete(alert.alert_id);
      severities.set(alert.alert_id, alert.severity);
      if (alert.kind !== 'raised' && (previous === undefined || previous === alert.severity)) return;
      clearTimeout(timer);
      const { severity, status, headline } = alert;
      const t = texts.peek();
      const title = status === 'Actual' ? headline : `${t.status[status]}: ${headline}`;
      timer = setTimeout(
        () => {
          last = performance.now();
          setAnnouncement(t.alert.raised(t.severity[severity], title));
        },
        Math.max(0, last + MIN_INTERVAL_MS - performance.now()),
      );
    });
    return () => {
      clearTimeout(timer);
      unsubscribe();
    };
  }, []);
  return (
    <div class="sr" aria-live="assertive">
      {announcement}
    </div>
  );
}

const CredentialSetup = lazy(
  async () => (await import('../pages/profile/credential-setup-page.tsx')).CredentialSetupPage,
);

export function App() {
  useEffect(() => void initSession(), []);
  useEffect(() => {
    document.documentElement.lang = language.value;
  }, [language.value]);
  const user = currentUser.value;
  const isSignedIn = user === undefined ? isSessionExpected && startupSignInFailure.value === undefined : user !== null;
  const publicPage = findPublicPage();
  useEffect(() => {
    if (isSignedIn) connectAlertStream();
    else disconnectAlertStream();
  }, [isSignedIn]);
  useEffect(() => {
    if (!user) return;
    finishSignIn();
    // Errors are ignored: the next page load retries.
    renewPushSubscription(user.handle).catch(() => undefined);
    syncAccountLanguage(user).catch(() => undefined);
  }, [user?.id]);
  return (
    <>
      <IconSprite />
      {publicPage ?? (isSignedIn ? <SignedInPage /> : <SignInPage />)}
      <Toasts />
      {isSignedIn && <AlertAnnouncer />}
    </>
  );
}

function SignedInPage() {
  const user = currentUser.value;
  return (
    <AppLayout>
      <Page />
      {user?.is_resetting_password === true && missingCredential.value !== 'password-missing' && (
        <PasswordResetDialog username={user.handle} />
      )}
    </AppLayout>
  );
}

function Page() {
  if (missingCredential.value !== undefined) return <CredentialSetup missing={missingCredential.value} />;
  const found = findPage(currentUrl.value.pathname);
  const t = texts.value.frame;
  if (found === undefined) return <ErrorPage title={t.notFound} hint={t.notFoundHint} />;
  // `currentUser` is undefined while the session is being restored.
  if (!mayOpenPage(found)) return currentUser.value ? <ErrorPage title={t.noAccess} hint={t.noAccessHint} /> : null;
  return <found.Page key={found.id} id={found.id} />;
}

function ErrorPage({ title, hint }: { readonly title: string; readonly hint: string }) {
  const t = texts.value.frame;
  return (
    <main id="main" class="page" tabIndex={-1}>
      <div class="empty">
        <h1>{title}</h1>
        <p>{hint}</p>
        <a class="btn" href={homePath.value}>
          {t.goHome}
        </a>
      </div>
    </main>
  );
}
