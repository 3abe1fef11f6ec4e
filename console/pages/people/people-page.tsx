import { accountsApi } from '../../../contracts/api/endpoints/accounts.ts';
import type { Account } from '../../../contracts/api/sessions.ts';
import { callApi } from '../../api/api.ts';
import { mayCall } from '../../api/permissions.ts';
import { useResource } from '../../api/use-resource.ts';
import { AsyncContent } from '../../components/async-content.tsx';
import { PageLayout } from '../../components/layout.tsx';
import { texts } from '../../i18n/texts.ts';
import { AccountListPanel } from './account-panel.tsx';
import { InvitePanel } from './invite-panel.tsx';
import { ApiTokenPanel } from './token-panel.tsx';
import './people.css';

const REFRESH_INTERVAL_MS = 15_000;
const PAGE_SIZE = 1000;

/** Accounts, invitations and API tokens. Users other than admins see only their own tokens. */
export function PeoplePage() {
  const t = texts.value.people;
  const isAdmin = mayCall(accountsApi.list);
  const accounts = useResource(isAdmin ? 'accounts' : undefined, loadAccounts, REFRESH_INTERVAL_MS);
  const found = accounts.data.value;
  const writing = found?.filter(({ role, disabled }) => role !== 'viewer' && !disabled).length ?? 0;
  return (
    <PageLayout
      class="people"
      title={isAdmin ? t.title : t.ownAccess}
      header={found !== undefined && <span class="soft">{t.summary(found.length, writing)}</span>}
    >
      <div class="columns">
        <div class="panel-stack">
          {isAdmin && (
            <AsyncContent from={accounts}>
              {(all) => <AccountListPanel accounts={all} loaded={accounts} />}
            </AsyncContent>
          )}
          <ApiTokenPanel />
        </div>
        <div class="panel-stack">{isAdmin && <InvitePanel />}</div>
      </div>
    </PageLayout>
  );
}

async function loadAccounts(signal: AbortSignal): Promise<readonly Account[]> {
  const accounts: Account[] = [];
  for (let after: string | undefined; ;) {
    const page = await callApi(accountsApi.list, { query: { limit: PAGE_SIZE, after }, signal });
    accounts.push(...page.items);
    if (page.next === null) return accounts;
    after = page.next;
  }
}
