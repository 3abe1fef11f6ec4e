import { listAccounts as list } from '../../../control/identity/accounts/find-accounts.ts';
import type { AccountRecord } from '../../../control/identity/accounts/stored-account.ts';
import { localOperator } from '../../operator.ts';
import { formatTable } from '../../output/table.ts';
import { tellResult, type OutputOptions } from '../../output/tell.ts';
import { takeOutcome } from '../../take-outcome.ts';
import { withAccounts } from './account-stores.ts';

const PAGE = 1000;

export async function listAccounts(options: OutputOptions): Promise<void> {
  await withAccounts(async (stores) => {
    const accounts: AccountRecord[] = [];
    for (;;) {
      const after = accounts.at(-1)?.handle;
      const page = takeOutcome(await list(stores, localOperator(), { after, limit: PAGE }));
      accounts.push(...page);
      if (page.length < PAGE) break;
    }
    const rows = accounts.map(
      ({ handle, name, email, pending_email: pending, role, zones, disabled, last_seen_at: seenAt }) => [
        ...[
          handle,
          name,
          email ?? (pending === null ? '' : `${pending} (unconfirmed)`),
          disabled ? `${role}, disabled` : role,
        ],
        ...[zones === null ? 'everywhere' : zones.map(({ id }) => id).join(', ') || 'nowhere', seenAt ?? 'never'],
      ],
    );
    const heads = ['account', 'name', 'e-mail', 'role', 'sees', 'signed in'];
    tellResult(options, { accounts }, accounts.length === 0 ? ['no accounts'] : formatTable(heads, rows));
  });
}
