import { useState } from 'preact/hooks';
import { accountSchema, signInLinkSchema, type Account } from '../../../contracts/api/sessions.ts';
import { callApi } from '../../api/api.ts';
import { describeError } from '../../app/toast.tsx';
import { getFormText } from '../../format/form-data.ts';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { texts } from '../../i18n/texts.ts';

/** Lets an admin edit an account's name and email address, or reset its credentials. */
export function AccountDialog({ account, closed }: { readonly account: Account; readonly closed: () => void }) {
  const { people: t, signIn } = texts.value;
  const path = `/v1/accounts/${encodeURIComponent(account.handle)}`;
  const save = async (data: FormData): Promise<void> => {
    const email = getFormText(data, 'email').trim() || null;
    const body = {
      name: getFormText(data, 'name'),
      // Sending an unchanged address would discard the pending one.
      ...(email !== account.email && { email }),
      ...(data.has('reset-factor') && { second_factor: false }),
      ...(data.has('unlink-sso') && { sso: false }),
    };
    await callApi(accountSchema, path, { method: 'PATCH', body });
  };
  return (
    <Dialog title={t.editAccount(account.name)} submitLabel={t.save} onSubmit={save} closed={closed}>
      <label class="field">
        {t.name} <input class="input" name="name" maxLength={100} required defaultValue={account.name} />
      </label>
      <label class="field">
        {signIn.email}{' '}
        <input class="input" name="email" inputMode="email" autocomplete="off" defaultValue={account.email ?? ''} />
        {account.pending_email !== null && <small>{t.requestedEmail(account.pending_email)}</small>}
        <small>{t.emailHint}</small>
      </label>
      {account.has_second_factor && (
        <label>
          <input type="checkbox" name="reset-factor" /> {t.resetFactor}
        </label>
      )}
      {account.has_sso && (
        <label>
          <input type="checkbox" name="unlink-sso" /> {t.unlinkSso}
        </label>
      )}
      {!account.disabled && <ResetLink accountPath={path} />}
    </Dialog>
  );
}

function ResetLink({ accountPath }: { readonly accountPath: string }) {
  const t = texts.value.people;
  const [code, setCode] = useState<string>();
  const [failure, setFailure] = useState<string>();
  const create = async (): Promise<void> => {
    try {
      setCode((await callApi(signInLinkSchema, `${accountPath}/links?purpose=reset`, { method: 'POST' })).code);
    } catch (error) {
      setFailure(describeError(error));
    }
  };
  return code === undefined ? (
    <>
      <button type="button" class="btn" onClick={() => void create()}>
        {t.createResetLink}
      </button>
      {failure !== undefined && <p role="alert">{failure}</p>}
    </>
  ) : (
    <div class="field" role="status">
      {t.sendLink}
      <CopyableCode text={`${location.origin}/#welcome=${code}`} />
      <small>{t.resetLinkHint}</small>
    </div>
  );
}
