import type { Token } from '../../../contracts/api/tokens.ts';
import { listTokens } from '../../../control/identity/tokens/find-tokens.ts';
import { localOperator } from '../../operator.ts';
import { formatTable } from '../../output/table.ts';
import { printResult, type OutputOptions } from '../../output/print.ts';
import { withStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

const PAGE_SIZE = 1000;
const HEADERS = ['id', 'name', 'scopes', 'zones', 'account', 'expires', 'last used'];

export async function printApiTokens(options: OutputOptions): Promise<void> {
  await withStores(async ({ database }) => {
    const tokens: Token[] = [];
    for (let after: string | null | undefined; after !== null;) {
      const page = unwrapOutcome(await listTokens({ database }, localOperator(), { limit: PAGE_SIZE, after }));
      tokens.push(...page.items);
      after = page.next;
    }
    const rows = tokens.map(({ id, name, scopes, zones, account, expires_at: expiresAt, used_at: usedAt }) => [
      ...[id, name, scopes.join(', '), zones === null ? `all of ${account}` : zones.map((zone) => zone.id).join(', ')],
      ...[account, expiresAt ?? 'never', usedAt ?? 'never'],
    ]);
    printResult(options, { tokens }, tokens.length === 0 ? ['no tokens'] : formatTable(HEADERS, rows));
  });
}
