import { useState } from 'preact/hooks';
import { changedEmailSchema, type Me } from '../../../contracts/api/sessions.ts';
import { showToast, showErrorToast } from '../../app/toast.tsx';
import { getFormText } from '../../format/form-data.ts';
import { Dialog } from '../../components/dialog.tsx';
import { Icon } from '../../components/icon.tsx';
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
    <section class="panel" aria-labelledby="email">
      <header>
        <h2 id="email">{signIn.email}</h2>
      </header>
      <div class="row">
        <Icon name={email === null ? 'late' : 'check'} />
        <div>
          <h3>{email ?? t.noEmail}</h3>
          <p>{email === null ? t.noEmailHint : t.emailHint}</p>
        </div>
        <button class="link act" onClick={() => setEditing(true)}>
          {action}
        </button>
      </div>
      {pending !== null && (
        <div class="row">
          <Icon name="clock" />
          <div>
            <h3>{pending}</h3>
            <p>{canSend ? t.pendingHint : t.pendingNoChannel}</p>
          </div>
          {canSend && (
            <button class="link act" onClick={() => void saveEmail(pending).catch(showErrorToast)}>
              {t.resend}
            </button>
          )}
        </div>
      )}
      {isEditing && (
        <Dialog
          title={action}
          submitLabel={people.save}
          onSubmit={(data) => saveEmail(getFormText(data, 'email').trim() || null, data)}
          closed={() => setEditing(false)}
        >
          <label class="field">
            {signIn.email}{' '}
            <input
              class="input"
              name="email"
              inputMode="email"
              autocomplete="email"
              defaultValue={pending ?? email ?? ''}
            />
            <small>{t.changeEmailHint}</small>
          </label>
          <ReauthenticationField />
        </Dialog>
      )}
    </section>
  );
}
