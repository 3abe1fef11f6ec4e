import { useState } from 'preact/hooks';
import { profileApi } from '../../../contracts/api/endpoints/profile.ts';
import { sessionsApi } from '../../../contracts/api/endpoints/sessions.ts';
import type { CurrentUser } from '../../../contracts/api/sessions.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { loadCurrentUser, currentUser, signOut } from '../../api/session.ts';
import { useApi } from '../../api/use-api.ts';
import { useResource } from '../../api/use-resource.ts';
import { useSignInMethods } from '../../api/use-sign-in-methods.ts';
import { SignOutButton } from '../../app/sign-out-button.tsx';
import { showToast, showErrorToast } from '../../app/toast.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { TextField } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { PageLayout, Panel, ListRow } from '../../components/layout.tsx';
import { getFormText } from '../../format/form-data.ts';
import { roundDuration } from '../../format/times.ts';
import { texts } from '../../i18n/texts.ts';
import { describeSsoError } from '../sign-in/auth-errors.ts';
import { withReauthentication, ReauthenticationField } from './credential-fields.tsx';
import { PasswordPanel } from './password-panel.tsx';
import { TwoFactorPanel } from './two-factor-panel.tsx';
import '../people/people.css';

function SsoPanel({ provider, isLinked }: { readonly provider: string; readonly isLinked: boolean }) {
  const { profile: t, people } = texts.value;
  const [isConfirming, setConfirming] = useState(false);
  const action = isLinked ? t.unlink(provider) : t.link(provider);
  const rejection = describeSsoError();
  const run = async (data: FormData): Promise<void> => {
    if (isLinked) await withReauthentication(data, (current) => callApi(profileApi.unlinkSso, { body: { current } }));
    else {
      const { url } = await withReauthentication(data, (current) => callApi(profileApi.linkSso, { body: { current } }));
      location.assign(url);
    }
  };
  return (
    <Panel id="sso" title={t.sso}>
      <div class="row">
        <Icon name={isLinked ? 'check' : 'late'} />
        <div>
          <h3>{isLinked ? t.linked : t.notLinked}</h3>
          <p>{isLinked ? t.linkedHint(provider) : t.linkHint(provider)}</p>
          {rejection !== undefined && (
            <p class="flagged" role="alert">
              {rejection}
            </p>
          )}
        </div>
        <button class="link act" onClick={() => setConfirming(true)}>
          {action}
        </button>
      </div>
      {isConfirming && (
        <Dialog title={action} submitLabel={people.continue} onSubmit={run} onClose={() => setConfirming(false)}>
          <ReauthenticationField />
        </Dialog>
      )}
    </Panel>
  );
}

const REFRESH_INTERVAL_MS = 15_000;

function SessionPanel() {
  const t = texts.value;
  const sessions = useApi(sessionsApi.list, { intervalMs: REFRESH_INTERVAL_MS });
  const end = async (id: string): Promise<void> => {
    await callApi(sessionsApi.end, { params: { id } }).catch(showErrorToast);
    sessions.reload();
  };
  const endAll = async (): Promise<void> => {
    await callApi(sessionsApi.signOutEverywhere);
    await signOut();
  };
  return (
    <Panel
      id="sessions"
      title={t.people.sessions}
      aside={<SignOutButton label={t.people.signOutEverywhere} signOut={endAll} />}
    >
      <ul>
        {sessions.data.value?.items.map(({ id, client, address, used_at: usedAt, is_current: isCurrent }) => (
          <ListRow
            key={id}
            icon={client === 'browser' ? 'device' : 'list'}
            title={t.people[client]}
            description={[address, t.ago(roundDuration((now.value - Date.parse(usedAt)) / 1000))]
              .filter(Boolean)
              .join(', ')}
          >
            {isCurrent ? (
              <span class="aside">{t.people.currentSession}</span>
            ) : (
              <button class="link act" onClick={() => void end(id)}>
                {t.people.signOut}
              </button>
            )}
          </ListRow>
        ))}
      </ul>
    </Panel>
  );
}

/** Poll the account, because the email address is usually confirmed in another tab. */
const REFRESH_MS = 15_000;

export function ProfilePage() {
  const t = texts.value.profile;
  const methods = useSignInMethods();
  useResource('me', loadCurrentUser, REFRESH_MS);
  const account = currentUser.value;
  return (
    <PageLayout
      class="people"
      title={t.title}
      header={account && <span class="soft">{`${account.name} (${account.handle})`}</span>}
    >
      {account && (
        <div class="columns">
          <div class="panel-stack">
            <EmailPanel account={account} canSend={methods?.password_reset !== false} />
            <PasswordPanel />
            <TwoFactorPanel />
            {methods?.provider && <SsoPanel provider={methods.provider.name} isLinked={account.has_sso} />}
          </div>
          <div class="panel-stack">
            <SessionPanel />
          </div>
        </div>
      )}
    </PageLayout>
  );
}

async function saveEmail(email: string | null, data = new FormData()): Promise<void> {
  const saved = await withReauthentication(data, (current) =>
    callApi(profileApi.setEmail, { body: { email, current } }),
  );
  if (saved.confirmation_sent) showToast(texts.value.profile.confirmationSent);
}

function EmailPanel({ account, canSend }: { readonly account: CurrentUser; readonly canSend: boolean }) {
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
