import { useState } from 'preact/hooks';
import { changedEmailSchema, type Me } from '../../../contracts/api/sessions.ts';
import { showToast, showErrorToast } from '../../app/toast.tsx';
import { TextField } from '../../components/form.tsx';
import { Panel, ListRow } from '../../components/layout.tsx';
import { getFormText } from '../../format/form-data.ts';
import { Dialog } from '../../components/dialog.tsx';
import { texts } from '../../i18n/texts.ts';
import { changeCredential, ReauthenticationField } from './credential-fields.tsx';

async function saveEmail(email: string | null, data = new FormData()): Promise<void> {
  const saved = await changeCredential(changedEmailSchema, 'PUT', '/v1/me/email', data, { email });
  if (saved.confirmation_sent) showToast(texts.value.profile.confirmationSent);
}

export function EmailPanel({ account, canSend }: { readonly account: Me; readonly canSend: boolean }) {
  const { profile: t, signIn, people } = texts.value;
  const { email, pending_email: pending } = account;
  const [isEditing, setEditing] = useState(false);
  const action = (email ?? pending) === null ? t.addEmail : t.changeEmail;
  return (
    <Panel id="email" title={signIn.email}>
      <ListRow
        as="div"
        icon={email === null ? 'late' : 'check'}
        title={email ?? t.noEmail}
        description={email === null ? t.noEmailHint : t.emailHint}
      >
        <button class="link act" onClick={() => setEditing(true)}>
          {action}
        </button>
      </ListRow>
      {pending !== null && (
        <ListRow as="div" icon="clock" title={pending} description={canSend ? t.pendingHint : t.pendingNoChannel}>
          {canSend && (
            <button class="link act" onClick={() => void saveEmail(pending).catch(showErrorToast)}>
              {t.resend}
            </button>
          )}
        </ListRow>
      )}
      {isEditing && (
        <Dialog
          title={action}
          submitLabel={people.save}
          onSubmit={(data) => saveEmail(getFormText(data, 'email').trim() || null, data)}
          onClose={() => setEditing(false)}
        >
          <TextField
            label={signIn.email}
            hint={t.changeEmailHint}
            name="email"
            inputMode="email"
            autocomplete="email"
            defaultValue={pending ?? email ?? ''}
          />
          <ReauthenticationField />
        </Dialog>
      )}
    </Panel>
  );
}
