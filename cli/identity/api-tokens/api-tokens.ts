import type { ApiToken } from '../../../contracts/api/tokens.ts';
import { listApiTokens } from '../../../control/identity/tokens/stored-token.ts';
import { localOperator } from '../../operator.ts';
import { formatTable } from '../../output/table.ts';
import { printResult, type OutputOptions, printConfirmation } from '../../output/print.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { newApiTokenSchema } from '../../../contracts/operations/tokens.ts';
import { parseInput } from '../../../control/outcome.ts';
import { addToken, revokeToken } from '../../../control/identity/tokens/change-tokens.ts';
import { parseDurationMs } from '../../options/duration.ts';

const PAGE_SIZE = 1000;
const HEADERS = ['id', 'name', 'scopes', 'zones', 'account', 'expires', 'last used'];

export async function printApiTokens(options: OutputOptions): Promise<void> {
  await withCommandStores(async ({ database }) => {
    const tokens: ApiToken[] = [];
    for (let after: string | null | undefined; after !== null;) {
      const page = unwrapOutcome(await listApiTokens({ database }, localOperator(), { limit: PAGE_SIZE, after }));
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

interface ApiTokenOptions extends OutputOptions {
  readonly account: string;
  readonly scope: string;
  readonly zone?: readonly string[];
  readonly ttl?: string;
}

const OPTION_NAMES = { name: 'the name', scopes: '--scope', zones: '--zone', expires_at: '--ttl' };

/** Creates an API token and prints only its secret on stdout. The secret cannot be retrieved again. */
export async function addApiToken(name: string, options: ApiTokenOptions): Promise<void> {
  const { account, scope, zone, ttl } = options;
  const expiresAt = ttl === undefined ? null : new Date(Date.now() + parseDurationMs(ttl)).toISOString();
  const fields = { name, account, scopes: [scope], zones: zone ?? null, expires_at: expiresAt };
  const input = unwrapOutcome(parseInput(newApiTokenSchema, fields), OPTION_NAMES);
  await withCommandStores(async ({ database }) => {
    const added = unwrapOutcome(await addToken({ database }, localOperator(), input), OPTION_NAMES);
    printResult(options, added, [added.secret]);
  });
}

export async function revokeApiToken(id: string, options: OutputOptions): Promise<void> {
  await withCommandStores(async ({ database }) => {
    unwrapOutcome(await revokeToken({ database }, localOperator(), id));
    printConfirmation(options, { id, revoked: true }, `the token ${id} is revoked`);
  });
}
