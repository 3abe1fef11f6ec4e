import { profileApi } from '../../../contracts/api/endpoints/profile.ts';
import { callApi } from '../../api/api.ts';
import { loadCurrentUser, currentUser } from '../../api/session.ts';
import { showToast } from '../../app/toast.tsx';
import { TextField } from '../../components/form.tsx';
import { getFormText } from '../../format/form-data.ts';
import { texts } from '../../i18n/texts.ts';

export function NewPasswordField({ label }: { readonly label: string }) {
  return (
    <TextField
      label={label}
      hint={texts.value.people.passwordHint}
      type="password"
      name="password"
      autocomplete="new-password"
      required
      minLength={12}
    />
  );
}

/** Asks for the current password, or a new sign-in, if the session must reauthenticate before changing a credential. */
export function ReauthenticationField() {
  const { people, profile } = texts.value;
  if (currentUser.value?.reauthentication === 'sign-in') return <p>{profile.signInAgain}</p>;
  if (currentUser.value?.reauthentication !== 'password') return null;
  return (
    <TextField label={people.currentPassword} type="password" name="current" autocomplete="current-password" required />
  );
}

/** Sends a change with the value of `ReauthenticationField`. */
export async function withReauthentication<T>(
  data: FormData,
  send: (current: string | undefined) => Promise<T>,
): Promise<T> {
  try {
    return await send(getFormText(data, 'current') || undefined);
  } finally {
    // Reload after a rejection too: the sign-in may no longer be recent, and the form must then ask for the password.
    await loadCurrentUser().catch(() => undefined);
  }
}

export async function savePassword(data: FormData): Promise<void> {
  const password = getFormText(data, 'password');
  await withReauthentication(data, (current) => callApi(profileApi.setPassword, { body: { password, current } }));
  showToast(texts.value.people.passwordSet);
}
