import { useState } from 'preact/hooks';
import { me } from '../../api/session.ts';
import { tell } from '../../app/toast.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { texts } from '../../i18n/texts.ts';
import { NewPasswordField, savePassword } from './credential-fields.tsx';

async function save(data: FormData): Promise<void> {
  try {
    await savePassword(data);
  } catch (error) {
    // An expired reset unmounts the dialog, together with its error message.
    if (me.value?.is_resetting_password === false) tell(texts.value.signIn.linkUsed);
    throw error;
  }
}

/** Asks for a new password after a reset link. It can be dismissed, so that it never blocks access to an alert. */
export function PasswordResetDialog({ username }: { readonly username: string }) {
  const { profile: t, people } = texts.value;
  const [isOpen, setOpen] = useState(true);
  if (!isOpen) return null;
  return (
    <Dialog
      title={t.resetTitle}
      hint={t.resetHint(username)}
      action={people.passwordChoose}
      keep={t.later}
      run={save}
      closed={() => setOpen(false)}
    >
      <input hidden readOnly autocomplete="username" value={username} />
      <NewPasswordField label={people.passwordNew} />
    </Dialog>
  );
}
