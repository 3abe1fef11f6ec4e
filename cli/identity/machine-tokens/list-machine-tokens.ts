import type { Token } from '../../../contracts/api/tokens.ts';
import { listTokens } from '../../../control/identity/tokens/find-tokens.ts';
import { localOperator } from '../../operator.ts';
import { formatTable } from '../../output/table.ts';
import { tellResult, type OutputOptions } from '../../output/tell.ts';
import { withStores } from '../../stores/with-stores.ts';
import { takeOutcome } from '../../take-outcome.ts';

const PAGE = 1000;
const HEADS = ['id', 'name', 'may', 'sees', 'account', 'ends', 'last used'];

export async function listMachineTokens(options: OutputOptions): Promise<void> {
  await withStores(async ({ database }) => {
    const tokens: Token[] = [];
    for (let after: string | null | undefined; after !== null;) {
      const page = takeOutcome(await listTokens({ database }, localOperator(), { limit: PAGE, after }));
      tokens.push(...page.items);
      after = page.next;
    }
    const rows = tokens.map(({ id, name, scopes, zones, account, expires_at: expiresAt, used_at: usedAt }) => [
      ...[id, name, scopes.join(', '), zones === null ? `all of ${account}` : zones.map((zone) => zone.id).join(', ')],
      ...[account, expiresAt ?? 'never', usedAt ?? 'never'],
    ]);
    tellResult(options, { tokens }, tokens.length === 0 ? ['no tokens'] : formatTable(HEADS, rows));
  });
}
