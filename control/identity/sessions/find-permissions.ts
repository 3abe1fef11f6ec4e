import { createHash, timingSafeEqual } from 'node:crypto';
import type { Pool } from 'pg';
import { ROLE_OF_TOKEN_SCOPE } from '../../../contracts/operations/tokens.ts';
import { ROLES } from '../../../core/roles.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import type { Actor, Role } from '../../actor.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { intersectZones } from '../../zone-scope.ts';

export interface CallerPermissions extends Pick<Actor, 'name' | 'role' | 'zones'> {
  /** Whether the account has two-factor authentication. Set only for sessions. */
  readonly hasSecondFactor?: boolean;
  /** Whether the account has a password or single sign-on. Set only for sessions. */
  readonly hasPassword?: boolean;
}

interface SessionRow {
  readonly handle: string;
  readonly role: Role;
  readonly zones: string[] | null;
  readonly has_factor: boolean;
  readonly has_password: boolean;
}

export const sessionEnded = () => errorOutcome('unauthorized', 'this session has ended: sign in again');

/** Loads the current permissions of a session's account. Fails if the session has ended or the account is disabled. */
export async function findSessionPermissions(
  { database }: DatabaseStore,
  session: string,
): Promise<Outcome<CallerPermissions>> {
  const { rows } = await database.query<SessionRow>(
    `SELECT a.handle, a.role, a.zones, a.totp_sealed IS NOT NULL AS has_factor,
            a.password_hash IS NOT NULL OR EXISTS (SELECT FROM account_identities i WHERE i.account_id = a.id) AS has_password
     FROM sessions s JOIN accounts a ON a.id = s.account_id
     WHERE s.id = $1 AND s.ended_at IS NULL AND s.expires_at > now() AND NOT a.disabled`,
    [session],
  );
  const [found] = rows;
  if (found === undefined) return sessionEnded();
  const { handle, role, zones, has_factor: hasSecondFactor, has_password: hasPassword } = found;
  return { ok: true, value: { name: `operator:${handle}`, role, zones, hasSecondFactor, hasPassword } };
}

/** Loads an actor's current permissions by name, for work that runs later, such as a queued job. */
export async function findPermissionsByActorName(
  { database }: DatabaseStore,
  name: Actor['name'],
): Promise<Outcome<CallerPermissions>> {
  const [kind, id = ''] = name.split(/:(.*)/s);
  const { rows } = await database.query<Omit<TokenRow, 'secret_hash'>>(
    kind === 'operator'
      ? `SELECT ARRAY['administer'] AS scopes, NULL::text[] AS zones, a.role, a.zones AS account_zones
         FROM accounts a WHERE a.handle = $1 AND NOT a.disabled`
      : `SELECT t.scopes, t.zones, a.role, a.zones AS account_zones ${VALID_TOKEN}`,
    [id],
  );
  const [row] = rows;
  return row === undefined
    ? errorOutcome('unauthorized', `${name} no longer has access`)
    : { ok: true, value: { name, ...effectivePermissions(row) } };
}

interface TokenRow {
  readonly secret_hash: Buffer;
  readonly scopes: readonly string[];
  readonly zones: string[] | null;
  readonly role: Role;
  readonly account_zones: string[] | null;
}

/** The API token with id $1, unless it is revoked or expired or its account is disabled. */
const VALID_TOKEN = `FROM machine_tokens t JOIN accounts a ON a.id = t.account_id
  WHERE t.id = $1 AND NOT a.disabled AND t.revoked_at IS NULL AND (t.expires_at IS NULL OR t.expires_at > now())`;

export async function findTokenPermissions(
  { database }: DatabaseStore,
  { id, secret }: { readonly id: string; readonly secret: string },
): Promise<Outcome<CallerPermissions>> {
  const { rows } = await database.query<TokenRow>(
    `SELECT t.secret_hash, t.scopes, t.zones, a.role, a.zones AS account_zones ${VALID_TOKEN}`,
    [id],
  );
  const [row] = rows;
  if (row === undefined || !timingSafeEqual(row.secret_hash, createHash('sha256').update(secret).digest())) {
    return errorOutcome('unauthorized', 'this token is unknown, has expired or was revoked');
  }
  await recordTokenUse(database, id);
  return { ok: true, value: { name: `token:${id}`, ...effectivePermissions(row) } };
}

/** Limits a token's role and zones to those of its account. */
function effectivePermissions({ scopes, zones, role, account_zones: accountZones }: Omit<TokenRow, 'secret_hash'>) {
  return { role: lowerOf(role, highestRoleForScopes(scopes)), zones: intersectZones(zones, accountZones) };
}

/** Updates the token's last-used time, at most once a minute. */
async function recordTokenUse(database: Pool, id: string): Promise<void> {
  await inTransaction(database, async (client) => {
    await client.query(
      `UPDATE machine_tokens SET used_at = now() WHERE id = $1 AND (used_at IS NULL OR used_at < now() - interval '1 minute')`,
      [id],
    );
  });
}

const SCOPES: Readonly<Record<string, Role>> = ROLE_OF_TOKEN_SCOPE;

const lowerOf = (a: Role, b: Role): Role => ROLES[Math.min(ROLES.indexOf(a), ROLES.indexOf(b))] ?? 'viewer';

export function highestRoleForScopes(scopes: readonly string[]): Role {
  return ROLES[Math.max(0, ...scopes.map((scope) => ROLES.indexOf(SCOPES[scope] ?? 'viewer')))] ?? 'viewer';
}
