import { listAccounts as list } from '../../../control/identity/accounts/find-accounts.ts';
import type { AccountRecord } from '../../../control/identity/accounts/stored-account.ts';
import { localOperator } from '../../operator.ts';
import { formatTable } from '../../output/table.ts';
import { printResult, type OutputOptions } from '../../output/print.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { withAccountStores } from './account-stores.ts';

const PAGE_SIZE = 1000;

export async function listAccounts(options: OutputOptions): Promise<void> {
  await withAccountStores(async (stores) => {
    const accounts: AccountRecord[] = [];
    for (;;) {
      const after = accounts.at(-1)?.handle;
      const page = unwrapOutcome(await list(stores, localOperator(), { after, limit: PAGE_SIZE }));
      accounts.push(...page);
      if (page.length < PAGE_SIZE) break;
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
    const headers = ['account', 'name', 'email', 'role', 'zones', 'last seen'];
    printResult(options, { accounts }, accounts.length === 0 ? ['no accounts'] : formatTable(headers, rows));
  });
}
