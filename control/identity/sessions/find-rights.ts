import { createHash, timingSafeEqual } from 'node:crypto';
import type { Pool } from 'pg';
import { ROLES } from '../../../core/roles.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import type { Actor, Role } from '../../actor.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { intersectZones } from '../../zone-scope.ts';

/** What somebody who has signed in may do now. */
export interface Rights extends Pick<Actor, 'name' | 'role' | 'zones'> {
  /** Of a session's account. */
  readonly hasSecondFactor?: boolean;
  /** Of a session's account: a password, or a provider that asks for one. */
  readonly hasPassword?: boolean;
}

interface SessionRow {
  readonly handle: string;
  readonly role: Role;
  readonly zones: string[] | null;
  readonly has_factor: boolean;
  readonly has_password: boolean;
}

const refuseEnded = () => rejectWith('unauthorized', 'this session has ended: sign in again');

/** The rights of a session's account as they are now; none when either has ended. */
export async function findSessionRights({ database }: DatabaseStore, session: string): Promise<Outcome<Rights>> {
  const { rows } = await database.query<SessionRow>(
    `SELECT a.handle, a.role, a.zones, a.totp_sealed IS NOT NULL AS has_factor,
            a.password_hash IS NOT NULL OR EXISTS (SELECT FROM account_identities i WHERE i.account_id = a.id) AS has_password
     FROM sessions s JOIN accounts a ON a.id = s.account_id
     WHERE s.id = $1 AND s.ended_at IS NULL AND s.expires_at > now() AND NOT a.disabled`,
    [session],
  );
  const [found] = rows;
  if (found === undefined) return refuseEnded();
  const { handle, role, zones, has_factor: hasSecondFactor, has_password: hasPassword } = found;
  return { ok: true, value: { name: `operator:${handle}`, role, zones, hasSecondFactor, hasPassword } };
}

/** What somebody may do now who has asked for something earlier, by the name that the actor had. */
export async function findLaterRights({ database }: DatabaseStore, name: Actor['name']): Promise<Outcome<Rights>> {
  const [kind, id = ''] = name.split(/:(.*)/s);
  const { rows } = await database.query<Omit<TokenRow, 'secret_hash'>>(
    kind === 'operator'
      ? `SELECT ARRAY['administer'] AS scopes, NULL::text[] AS zones, a.role, a.zones AS account_zones
         FROM accounts a WHERE a.handle = $1 AND NOT a.disabled`
      : `SELECT t.scopes, t.zones, a.role, a.zones AS account_zones ${LIVING_TOKENS}`,
    [id],
  );
  const [row] = rows;
  return row === undefined
    ? rejectWith('unauthorized', `${name} has no rights any more`)
    : { ok: true, value: { name, ...rightsOf(row) } };
}

interface TokenRow {
  readonly secret_hash: Buffer;
  readonly scopes: readonly string[];
  readonly zones: string[] | null;
  readonly role: Role;
  readonly account_zones: string[] | null;
}

/** $1 is the id. */
const LIVING_TOKENS = `FROM machine_tokens t JOIN accounts a ON a.id = t.account_id
  WHERE t.id = $1 AND NOT a.disabled AND t.revoked_at IS NULL AND (t.expires_at IS NULL OR t.expires_at > now())`;

/** What a machine token may do now: never more than the account that it belongs to. */
export async function findTokenRights(
  { database }: DatabaseStore,
  { id, secret }: { readonly id: string; readonly secret: string },
): Promise<Outcome<Rights>> {
  const { rows } = await database.query<TokenRow>(
    `SELECT t.secret_hash, t.scopes, t.zones, a.role, a.zones AS account_zones ${LIVING_TOKENS}`,
    [id],
  );
  const [row] = rows;
  if (row === undefined || !timingSafeEqual(row.secret_hash, createHash('sha256').update(secret).digest())) {
    return rejectWith('unauthorized', 'this token is unknown, has expired or was revoked');
  }
  await noteUse(database, id);
  return { ok: true, value: { name: `token:${id}`, ...rightsOf(row) } };
}

/** Never more than the account has. */
function rightsOf({ scopes, zones, role, account_zones: accountZones }: Omit<TokenRow, 'secret_hash'>) {
  return { role: lowerOf(role, roleOfScopes(scopes)), zones: intersectZones(zones, accountZones) };
}

/** When it was used last, to the minute. */
async function noteUse(database: Pool, id: string): Promise<void> {
  await inTransaction(database, async (client) => {
    await client.query(
      `UPDATE machine_tokens SET used_at = now() WHERE id = $1 AND (used_at IS NULL OR used_at < now() - interval '1 minute')`,
      [id],
    );
  });
}

const SCOPES: Readonly<Record<string, Role>> = { read: 'viewer', operate: 'operator', administer: 'admin' };

const lowerOf = (a: Role, b: Role): Role => ROLES[Math.min(ROLES.indexOf(a), ROLES.indexOf(b))] ?? 'viewer';

export function roleOfScopes(scopes: readonly string[]): Role {
  return ROLES[Math.max(0, ...scopes.map((scope) => ROLES.indexOf(SCOPES[scope] ?? 'viewer')))] ?? 'viewer';
}
