import { useState } from 'preact/hooks';
import { sessionsApi } from '../../contracts/api/endpoints/sessions.ts';
import { request } from '../api/request.ts';
import { currentUser } from '../api/session.ts';
import { Dialog } from '../components/dialog.tsx';
import { texts } from '../i18n/texts.ts';
import { NewPasswordField, ReauthenticationField, savePassword } from '../pages/profile/credential-fields.tsx';
import { withErrorToast } from './toast.tsx';

/** Whether the user has a password, single sign-on, or an address to which the server can send a reset link. */
async function canSignInAgain(): Promise<boolean> {
  const user = currentUser.value;
  if (!user || user.has_password) return true;
  if (!user.has_sso && user.email === null) return false;
  const methods = await request(sessionsApi.listMethods, {}).then(
    ({ data }) => data,
    () => undefined,
  );
  if (methods === undefined) return false;
  return (user.has_sso && methods.provider !== null) || (user.email !== null && methods.password_reset);
}

/** Signs out, but first offers to set a password if the user would be locked out. */
export function SignOutButton({ label, signOut }: { readonly label: string; readonly signOut: () => Promise<void> }) {
  const t = texts.value.people;
  const [isAsking, setAsking] = useState(false);
  const press = withErrorToast(async () => ((await canSignInAgain()) ? await signOut() : setAsking(true)));
  const saveAndSignOut = async (data: FormData): Promise<void> => {
    await savePassword(data);
    await signOut();
  };
  const username = currentUser.value?.handle ?? '';
  return (
    <>
      <button class="btn" onClick={() => void press()}>
        {label}
      </button>
      {isAsking && (
        <Dialog
          title={t.lockoutTitle}
          hint={t.lockoutHint(username)}
          submitLabel={t.setPasswordAndSignOut}
          secondaryAction={{ text: t.signOutAnyway, onSubmit: signOut }}
          onSubmit={saveAndSignOut}
          onClose={() => setAsking(false)}
        >
          <input hidden readOnly autocomplete="username" value={username} />
          <ReauthenticationField />
          <NewPasswordField label={t.passwordNew} />
        </Dialog>
      )}
    </>
  );
}
