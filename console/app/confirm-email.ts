import { profileApi } from '../../contracts/api/endpoints/profile.ts';
import { callApi } from '../api/api.ts';
import { loadCurrentUser } from '../api/session.ts';
import { texts } from '../i18n/texts.ts';
import { showToast, showErrorToast } from './toast.tsx';

/** The code waits in sessionStorage until the user has signed in, possibly by way of the identity provider. */
const KEY = 'telltale-confirm-email';

export const saveEmailConfirmationCode = (code: string): void => sessionStorage.setItem(KEY, code);
export const hasEmailConfirmationCode = (): boolean => sessionStorage.getItem(KEY) !== null;

export async function confirmPendingEmail(): Promise<void> {
  const code = sessionStorage.getItem(KEY);
  if (code === null) return;
  sessionStorage.removeItem(KEY);
  try {
    await callApi(profileApi.confirmEmail, { body: { code } });
    await loadCurrentUser();
    showToast(texts.value.profile.confirmed);
  } catch (error) {
    showErrorToast(error);
  }
}
