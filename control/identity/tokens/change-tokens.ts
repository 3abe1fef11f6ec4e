import { createHash, randomBytes } from 'node:crypto';
import type { ApiToken } from '../../../contracts/api/tokens.ts';
import type { NewApiToken } from '../../../contracts/operations/tokens.ts';
import { randomBase62 } from '../../../core/identity/random-base62.ts';
import { successResult } from '../../../core/result.ts';
import { hasRole, checkRole, type Actor, type Role } from '../../actor.ts';
import { accountNotFound } from '../accounts/stored-account.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome, fieldErrorOutcome } from '../../outcome.ts';
import { highestRoleForScopes } from '../sessions/find-permissions.ts';
import type { DatabaseStore } from '../../stores.ts';
import { visibleTokensFilter, queryApiTokens } from './stored-token.ts';
import { coversZones } from '../../zone-scope.ts';

export interface CreatedApiToken {
  readonly token: ApiToken;
  /** The plaintext token, `ta_<id>_<secret>`; never stored. */
  readonly secret: string;
}

interface AccountRow {
  readonly id: string;
  readonly role: Role;
  readonly zones: readonly string[] | null;
}

const ID_LENGTH = 12;

/** Creates an API token. It never has more permissions than its account, even if the account loses some later. */
export async function addToken(
  { database }: DatabaseStore,
  actor: Actor,
  {
    name,
    scopes,
    zones: requested,
    expires_at: expiresAt,
    account = actor.name.replace(/^operator:/, ''),
  }: NewApiToken,
): Promise<Outcome<CreatedApiToken>> {
  if (!actor.name.startsWith('operator:'))
    return errorOutcome('forbidden', 'an API token cannot create other tokens: sign in');
  if (expiresAt !== null && Date.parse(expiresAt) <= Date.now()) {
    return fieldErrorOutcome('expires_at', 'is in the past: choose a later time');
  }
  return await changeWithAudit(database, actor, 'viewer', async (client) => {
    const isOwn = actor.name === `operator:${account}`;
    const { rows } = await client.query<AccountRow>(
      'SELECT id, role, zones FROM accounts WHERE handle = $1 AND NOT disabled FOR SHARE',
      [account],
    );
    const [owner] = rows;
    if (owner === undefined) return accountNotFound(account);
    if (!isOwn && !(hasRole(actor, 'admin') && coversZones(actor.zones, owner.zones))) return accountNotFound(account);
    // A zone admin knows the secret, so the token must not grow when its account gets more zones.
    const zones = requested ?? (isOwn || actor.zones === null ? null : owner.zones);
    const forbidden = checkRole(highestRoleForScopes(scopes), {
      ...actor,
      name: `operator:${account}`,
      role: owner.role,
    });
    if (forbidden !== undefined) return { ok: false, error: forbidden };
    const unknown = await client.query<{ id: string }>(
      `SELECT id FROM unnest($1::text[]) AS given (id)
       WHERE NOT EXISTS (SELECT FROM zones z WHERE z.id = given.id AND ($2::text[] IS NULL OR z.id = ANY($2)))`,
      [requested ?? [], owner.zones],
    );
    if (unknown.rows.length > 0) {
      return fieldErrorOutcome(
        'zones',
        `includes zones that ${account} cannot access: ${unknown.rows.map(({ id }) => id).join(', ')}`,
      );
    }
    const id = randomBase62(ID_LENGTH, randomBytes);
    const secret = randomBytes(32).toString('base64url');
    await client.query(
      `INSERT INTO machine_tokens (id, name, secret_hash, scopes, zones, account_id, expires_at)
       VALUES ($1, $2, $3, $4, $5, $6, $7)`,
      [id, name, createHash('sha256').update(secret).digest(), [...new Set(scopes)], zones, owner.id, expiresAt],
    );
    const [token] = await queryApiTokens(client, { id, account: null, zones: null, limit: 1 });
    if (token === undefined) throw new Error('the inserted token is missing');
    const after = { name, scopes, zones, account, expires_at: expiresAt };
    return successResult({
      result: { token, secret: `ta_${id}_${secret}` },
      audit: [{ action: 'machine-token.add', subject: subjectOfToken(id), before: null, after }],
    });
  });
}

/** Revokes an API token. Takes effect within seconds. */
export async function revokeToken({ database }: DatabaseStore, actor: Actor, id: string): Promise<Outcome<undefined>> {
  return await changeWithAudit(database, actor, 'viewer', async (client) => {
    const [token] = await queryApiTokens(client, { id, ...visibleTokensFilter(actor), limit: 1 });
    if (token === undefined) return errorOutcome('not-found', `there is no token ${id}`);
    await client.query('UPDATE machine_tokens SET revoked_at = now() WHERE id = $1', [id]);
    const { name, account } = token;
    return successResult({
      result: undefined,
      audit: [{ action: 'machine-token.revoke', subject: subjectOfToken(id), before: { name, account }, after: null }],
    });
  });
}

const subjectOfToken = (id: string): string => `machine-token:${id}`;
