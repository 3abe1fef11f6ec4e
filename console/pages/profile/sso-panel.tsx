import { useState } from 'preact/hooks';
import { z } from 'zod';
import { ssoRedirectSchema } from '../../../contracts/api/sessions.ts';
import { Dialog } from '../../components/dialog.tsx';
import { Icon } from '../../components/icon.tsx';
import { Panel } from '../../components/layout.tsx';
import { texts } from '../../i18n/texts.ts';
import { describeSsoError } from '../sign-in/auth-errors.ts';
import { changeCredential, ReauthenticationField } from './credential-fields.tsx';

const PATH = '/v1/me/sso';

export function SsoPanel({ provider, isLinked }: { readonly provider: string; readonly isLinked: boolean }) {
  const { profile: t, people } = texts.value;
  const [isConfirming, setConfirming] = useState(false);
  const action = isLinked ? t.unlink(provider) : t.link(provider);
  const rejection = describeSsoError();
  const run = async (data: FormData): Promise<void> => {
    if (isLinked) await changeCredential(z.unknown(), 'DELETE', PATH, data);
    else location.assign((await changeCredential(ssoRedirectSchema, 'POST', PATH, data)).url);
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
