import { signal } from '@preact/signals';
import { ApiError } from '../api/api-error.ts';
import { loadSystemStatus } from '../api/load-platform-status.ts';
import { hasStoredSession, currentUser, restoreSession, signIn } from '../api/session.ts';
import { restoreAcknowledgeLink } from './acknowledge-link.ts';
import { confirmPendingEmail, saveEmailConfirmationCode } from './confirm-email.ts';
import { navigate } from './router.ts';

/** Why sign-in failed at startup; undefined if it did not fail. */
export const startupSignInFailure = signal<'link-used' | 'unreachable' | 'unavailable' | undefined>(undefined);

/** The invitation code from a `#join=` link. */
export const invitationCode = signal<string | undefined>(undefined);
/** The pending two-factor challenge of the current sign-in attempt. */
export const twoFactorChallenge = signal<string | undefined>(undefined);

const WELCOME = /^#welcome=(.+)$/;
const JOIN = /^#join=(.+)$/;
const CONFIRM_EMAIL = /^#confirm-email=(.+)$/;
const RETRY_DELAY_MS = 3000;

/**
 * A session is stored and no sign-in link overrides it, so pages render optimistically while the session is restored.
 */
export const isSessionExpected = hasStoredSession() && !WELCOME.test(location.hash) && !JOIN.test(location.hash);

// A link pasted into an open tab changes only the fragment, which does not load the page again.
addEventListener('hashchange', () => {
  if ([WELCOME, JOIN, CONFIRM_EMAIL].some((link) => link.test(location.hash))) location.reload();
});

/** Clears the state of the sign-in forms, so that signing out leads to the password form. */
export function finishSignIn(): void {
  invitationCode.value = undefined;
  twoFactorChallenge.value = undefined;
  startupSignInFailure.value = undefined;
  if (location.pathname === '/sign-in') navigate('/', 'replace');
  restoreAcknowledgeLink();
  void confirmPendingEmail();
}

/** Signs in with the link in the URL fragment, or restores the stored session. */
export async function initSession(code = WELCOME.exec(location.hash)?.[1]): Promise<void> {
  const emailCode = CONFIRM_EMAIL.exec(location.hash)?.[1];
  if (emailCode !== undefined) {
    saveEmailConfirmationCode(emailCode);
    history.replaceState(null, '', location.pathname);
  }
  const invited = JOIN.exec(location.hash)?.[1];
  if (invited !== undefined) {
    history.replaceState(null, '', location.pathname);
    invitationCode.value = invited;
    currentUser.value = null;
    return;
  }
  try {
    if (code === undefined) await restoreSession();
    else {
      // Remove the single-use code from the browser history.
      history.replaceState(null, '', location.pathname + location.search);
      await signIn({ method: 'link', code });
    }
    startupSignInFailure.value = undefined;
  } catch (error) {
    if (error instanceof ApiError && error.status !== undefined && error.status < 500) {
      twoFactorChallenge.value = error.problem?.challenge;
      startupSignInFailure.value =
        code === undefined || twoFactorChallenge.value !== undefined ? undefined : 'link-used';
      currentUser.value = null;
      // A used link is harmless if the browser already has a session.
      if (startupSignInFailure.value === 'link-used') await restoreSession().catch(() => undefined);
    } else {
      startupSignInFailure.value =
        error instanceof ApiError && error.status !== undefined ? 'unavailable' : 'unreachable';
      setTimeout(() => void initSession(code), RETRY_DELAY_MS);
      return;
    }
  }
  // Synchronise the clock; the overview page does that itself. Errors such as a missing credential surface on the
  // page's own requests.
  if (currentUser.value && location.pathname !== '/') await loadSystemStatus().catch(() => undefined);
}
