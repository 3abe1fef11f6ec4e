import { signal } from '@preact/signals';
import { ApiError } from '../api/api-error.ts';
import { loadPlatform } from '../api/load-platform.ts';
import { hasSession, me, resume, signIn } from '../api/session.ts';
import { restoreAcknowledgeLink } from './acknowledge-link.ts';
import { redeemEmailCode, saveEmailCode } from './confirm-email.ts';
import { findPage } from './pages.tsx';
import { go } from './router.ts';

/** Why nobody is signed in, where that is not simply so. */
export const startFailure = signal<'link-used' | 'unreachable' | undefined>(undefined);

/** The code of an invitation that brought somebody here. */
export const invitation = signal<string | undefined>(undefined);
/** What is left to prove after a link, where a second factor is asked for. */
export const challenge = signal<string | undefined>(undefined);

const WELCOME = /^#welcome=(.+)$/;
const JOIN = /^#join=(.+)$/;
const CONFIRM_EMAIL = /^#confirm-email=(.+)$/;
const TRY_AGAIN_MS = 3000;

/** Somebody was signed in here, and no link says otherwise: pages show themselves while it is found out whether that still holds. */
export const wasSignedIn = hasSession() && !WELCOME.test(location.hash) && !JOIN.test(location.hash);

// A link pasted into an open tab changes only the fragment, which does not load the page again.
addEventListener('hashchange', () => {
  if ([WELCOME, JOIN, CONFIRM_EMAIL].some((link) => link.test(location.hash))) location.reload();
});

/** Clears the state of the sign-in forms, so that signing out leads to the password form. */
export function finishSignIn(): void {
  invitation.value = undefined;
  challenge.value = undefined;
  startFailure.value = undefined;
  if (location.pathname === '/sign-in') go('/', 'replace');
  restoreAcknowledgeLink();
  void redeemEmailCode();
}

/** Signs in by the link that brought somebody here, or goes on with the session of this browser. */
export async function start(code = WELCOME.exec(location.hash)?.[1]): Promise<void> {
  const emailCode = CONFIRM_EMAIL.exec(location.hash)?.[1];
  if (emailCode !== undefined) {
    saveEmailCode(emailCode);
    history.replaceState(null, '', location.pathname);
  }
  const invited = JOIN.exec(location.hash)?.[1];
  if (invited !== undefined) {
    history.replaceState(null, '', location.pathname);
    invitation.value = invited;
    me.value = null;
    return;
  }
  try {
    if (code === undefined) await resume();
    else {
      // It works once, and has no business in the history.
      history.replaceState(null, '', location.pathname);
      await signIn({ method: 'link', code });
    }
    startFailure.value = undefined;
  } catch (error) {
    if (error instanceof ApiError && error.status !== undefined && error.status < 500) {
      challenge.value = error.problem?.challenge;
      startFailure.value = code === undefined || challenge.value !== undefined ? undefined : 'link-used';
      me.value = null;
      // Whoever is signed in already does not need the link.
      if (startFailure.value === 'link-used') await resume().catch(() => undefined);
    } else {
      startFailure.value = 'unreachable';
      setTimeout(() => void start(code), TRY_AGAIN_MS);
      return;
    }
  }
  // An admin who has something to add first is told by every page.
  // The first page asks what time it is by itself.
  if (me.value && findPage(location.pathname)?.section !== 'now') await loadPlatform().catch(() => undefined);
}
