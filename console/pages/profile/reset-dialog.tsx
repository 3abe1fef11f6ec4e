import { useState } from 'preact/hooks';
import { currentUser } from '../../api/session.ts';
import { showToast } from '../../app/toast.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { texts } from '../../i18n/texts.ts';
import { NewPasswordField, savePassword } from './credential-fields.tsx';

async function save(data: FormData): Promise<void> {
  try {
    await savePassword(data);
  } catch (error) {
    // An expired reset unmounts the dialog, together with its error message.
    if (currentUser.value?.is_resetting_password === false) showToast(texts.value.signIn.linkUsed);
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
      submitLabel={people.passwordChoose}
      cancelLabel={t.skipPasswordReset}
      onSubmit={save}
      onClose={() => setOpen(false)}
    >
      <input hidden readOnly autocomplete="username" value={username} />
      <NewPasswordField label={people.passwordNew} />
    </Dialog>
  );
}
