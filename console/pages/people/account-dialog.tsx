import { useState } from 'preact/hooks';
import { accountSchema, signInLinkSchema, type Account } from '../../../contracts/api/sessions.ts';
import { callApi } from '../../api/api.ts';
import { TextField, Checkbox } from '../../components/form.tsx';
import { useAction } from '../../components/use-action.ts';
import { getFormText } from '../../format/form-data.ts';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { texts } from '../../i18n/texts.ts';

/** Lets an admin edit an account's name and email address, or reset its credentials. */
export function AccountDialog({ account, onClose }: { readonly account: Account; readonly onClose: () => void }) {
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
    <Dialog title={t.editAccount(account.name)} submitLabel={t.save} onSubmit={save} onClose={onClose}>
      <TextField label={t.name} name="name" maxLength={100} required defaultValue={account.name} />
      <label class="field">
        {signIn.email}{' '}
        <input class="input" name="email" inputMode="email" autocomplete="off" defaultValue={account.email ?? ''} />
        {account.pending_email !== null && <small>{t.requestedEmail(account.pending_email)}</small>}
        <small>{t.emailHint}</small>
      </label>
      {account.has_second_factor && <Checkbox label={t.resetFactor} name="reset-factor" />}
      {account.has_sso && <Checkbox label={t.unlinkSso} name="unlink-sso" />}
      {!account.disabled && <ResetLink accountPath={path} />}
    </Dialog>
  );
}

function ResetLink({ accountPath }: { readonly accountPath: string }) {
  const t = texts.value.people;
  const [code, setCode] = useState<string>();
  const { run, error } = useAction();
  const create = async (): Promise<void> => {
    setCode((await callApi(signInLinkSchema, `${accountPath}/links?purpose=reset`, { method: 'POST' })).code);
  };
  return code === undefined ? (
    <>
      <button type="button" class="btn" onClick={() => void run(create)}>
        {t.createResetLink}
      </button>
      {error !== undefined && <p role="alert">{error}</p>}
    </>
  ) : (
    <div class="field" role="status">
      {t.sendLink}
      <CopyableCode text={`${location.origin}/#welcome=${code}`} />
      <small>{t.resetLinkHint}</small>
    </div>
  );
}
