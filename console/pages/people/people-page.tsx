import { useEffect } from 'preact/hooks';
import { accountsSchema, type Account } from '../../../contracts/api/sessions.ts';
import { callApi, withQuery } from '../../api/api.ts';
import { currentUser } from '../../api/session.ts';
import { useResource } from '../../api/use-resource.ts';
import { AsyncContent } from '../../components/async-content.tsx';
import { texts } from '../../i18n/texts.ts';
import { AccountPanel } from './account-panel.tsx';
import { InvitePanel } from './invite-panel.tsx';
import { ApiTokenPanel } from './token-panel.tsx';
import './people.css';

const EVERY_MS = 15_000;
const PAGE = 1000;

/** Accounts, invitations and API tokens. Users other than admins see only their own tokens. */
export function PeoplePage() {
  const t = texts.value.people;
  const isAdmin = currentUser.value?.role === 'admin';
  const accounts = useResource(isAdmin ? 'accounts' : undefined, loadAccounts, EVERY_MS);
  useEffect(() => {
    document.title = `${t.title} · Telltale`;
  }, [t]);
  const found = accounts.data.value;
  const writing = found?.filter(({ role, disabled }) => role !== 'viewer' && !disabled).length ?? 0;
  return (
    <main id="main" class="page people" tabIndex={-1}>
      <header class="page-head">
        <h1>{t.title}</h1>
        {found !== undefined && <span class="soft">{t.summary(found.length, writing)}</span>}
      </header>
      <div class="cols">
        <div>
          {isAdmin && (
            <AsyncContent from={accounts}>{(all) => <AccountPanel accounts={all} loaded={accounts} />}</AsyncContent>
          )}
          <ApiTokenPanel />
        </div>
        <div>{isAdmin && <InvitePanel />}</div>
      </div>
    </main>
  );
}

async function loadAccounts(signal: AbortSignal): Promise<readonly Account[]> {
  const accounts: Account[] = [];
  for (let after: string | undefined; ;) {
    const page = await callApi(accountsSchema, withQuery('/v1/accounts', { limit: PAGE, after }), { signal });
    accounts.push(...page.items);
    if (page.next === null) return accounts;
    after = page.next;
  }
}
