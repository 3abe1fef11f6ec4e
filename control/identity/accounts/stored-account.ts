import type { PoolClient } from 'pg';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Actor, Role } from '../../actor.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { coversZones, coversZonesSql, type ZoneScope } from '../../zone-scope.ts';

/** Stores for account operations. The key ring encrypts contact data. */
export interface AccountStores extends DatabaseStore {
  readonly keyRing: KeyRing;
}

/** An account without its secrets. The field names are public. */
export interface AccountRecord {
  readonly id: string;
  readonly handle: string;
  readonly name: string;
  readonly email: string | null;
  /** Entered by the user and not yet confirmed. */
  readonly pending_email: string | null;
  readonly role: Role;
  /** Null grants all zones. */
  readonly zones: readonly { readonly id: string; readonly name: string }[] | null;
  readonly follows_routes: boolean;
  readonly disabled: boolean;
  readonly version: number;
  readonly has_password: boolean;
  readonly has_second_factor: boolean;
  readonly has_sso: boolean;
  readonly language: 'en' | 'es' | null;
  readonly created_at: string;
  readonly last_seen_at: string | null;
}

type AccountRow = Omit<AccountRecord, 'email' | 'pending_email' | 'created_at' | 'last_seen_at'> & {
  readonly email_sealed: string | null;
  readonly pending_email_sealed: string | null;
  readonly created_at: Date;
  readonly last_seen_at: Date | null;
};

/** A deleted zone stays in the list by its id, so that the account's zones never collapse to null (all zones). */
const ACCOUNT = `
  a.id, a.handle, a.name, a.email_sealed, a.role, a.disabled, a.version, a.password_hash IS NOT NULL AS has_password,
  a.totp_sealed IS NOT NULL AS has_second_factor, a.language, a.created_at, a.last_seen_at,
  a.pending_email_sealed, EXISTS (SELECT FROM account_identities i WHERE i.account_id = a.id) AS has_sso,
  EXISTS (SELECT FROM route_accounts r WHERE r.account_id = a.id AND r.follows_routes) AS follows_routes,
  CASE WHEN a.zones IS NULL THEN NULL ELSE coalesce((
    SELECT jsonb_agg(jsonb_build_object('id', own.id, 'name', coalesce(z.name, own.id)) ORDER BY own.id)
    FROM unnest(a.zones) own (id) LEFT JOIN zones z ON z.id = own.id), '[]') END AS zones`;

export type AccountLookupColumn = 'id' | 'handle' | 'email_hash';

export async function findAccountBy(
  database: Pick<PoolClient, 'query'>,
  keyRing: KeyRing,
  condition: AccountLookupColumn,
  value: string | Buffer,
): Promise<AccountRecord | undefined> {
  const { rows } = await database.query<AccountRow>(`SELECT ${ACCOUNT} FROM accounts a WHERE a.${condition} = $1`, [
    value,
  ]);
  return rows.map((row) => decryptAccount(row, keyRing))[0];
}

/** Also returns undefined for an account that has a zone outside the actor's. */
export async function findAccountInScope(
  database: Pick<PoolClient, 'query'>,
  keyRing: KeyRing,
  actor: Actor,
  handle: string,
): Promise<AccountRecord | undefined> {
  const account = await findAccountBy(database, keyRing, 'handle', handle);
  return coversZones(actor.zones, account?.zones?.map(({ id }) => id) ?? null) ? account : undefined;
}

export async function findOwnAccount(
  { database, keyRing }: AccountStores,
  actor: Actor,
): Promise<Outcome<AccountRecord>> {
  if (!actor.name.startsWith('operator:')) return errorOutcome('forbidden', 'this needs an account, not an API token');
  const handle = actor.name.slice('operator:'.length);
  const account = await findAccountBy(database, keyRing, 'handle', handle);
  return account === undefined ? accountNotFound(handle) : { ok: true, value: account };
}

/** Reads an account that is known to exist, and locks it until the transaction ends. */
export async function lockAccount(client: PoolClient, keyRing: KeyRing, id: string): Promise<AccountRecord> {
  await client.query('SELECT FROM accounts WHERE id = $1 FOR UPDATE', [id]);
  const account = await findAccountBy(client, keyRing, 'id', id);
  if (account === undefined) throw new Error(`account ${id} does not exist`);
  return account;
}

export async function loadAccounts(
  database: Pick<PoolClient, 'query'>,
  keyRing: KeyRing,
  ids: readonly string[],
): Promise<readonly AccountRecord[]> {
  if (ids.length === 0) return [];
  const { rows } = await database.query<AccountRow>(`SELECT ${ACCOUNT} FROM accounts a WHERE a.id = ANY($1)`, [ids]);
  return rows.map((row) => decryptAccount(row, keyRing));
}

export async function listAccountsAfter(
  database: Pick<PoolClient, 'query'>,
  keyRing: KeyRing,
  { zones, after, limit }: { readonly zones: ZoneScope; readonly after: string | undefined; readonly limit: number },
): Promise<readonly AccountRecord[]> {
  const { rows } = await database.query<AccountRow>(
    `SELECT ${ACCOUNT} FROM accounts a WHERE ($1::text IS NULL OR a.handle > $1) AND ${coversZonesSql('$3', 'a.zones')}
     ORDER BY a.handle LIMIT $2`,
    [after ?? null, limit, zones],
  );
  return rows.map((row) => decryptAccount(row, keyRing));
}

function decryptAccount(row: AccountRow, keyRing: KeyRing): AccountRecord {
  const {
    email_sealed: sealed,
    pending_email_sealed: pending,
    created_at: createdAt,
    last_seen_at: seenAt,
    ...account
  } = row;
  return {
    ...account,
    email: sealed === null ? null : keyRing.open(sealed, emailSealContext(row.id)),
    pending_email: pending === null ? null : keyRing.open(pending, pendingEmailSealContext(row.id)),
    created_at: createdAt.toISOString(),
    last_seen_at: seenAt?.toISOString() ?? null,
  };
}

export const pendingEmailSealContext = (id: string) => ({ table: 'accounts', column: 'pending_email_sealed', row: id });
export const emailSealContext = (id: string) => ({ table: 'accounts', column: 'email_sealed', row: id });

/** Returns the two stored forms of an email address: encrypted for reading, and hashed for lookup. */
export function sealEmail(
  keyRing: KeyRing,
  id: string,
  email: string | null,
): { readonly sealed: string | null; readonly hash: Buffer | null } {
  if (email === null) return { sealed: null, hash: null };
  return { sealed: keyRing.seal(email, emailSealContext(id)), hash: hashEmail(keyRing, email) };
}

export const hashEmail = (keyRing: KeyRing, email: string): Buffer => keyRing.hash('email', email);

export const accountAuditSubject = (handle: string): string => `account:${handle}`;

export const accountNotFound = (handle: string): Outcome<never> =>
  errorOutcome('not-found', `there is no account ${handle}`);
