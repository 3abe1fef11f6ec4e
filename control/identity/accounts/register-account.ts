import { randomUUID } from 'node:crypto';
import type { PoolClient } from 'pg';
import type { InvitationPreview } from '../../../contracts/api/sessions.ts';
import type { NewAccount } from '../../../contracts/operations/account.ts';
import { successResult } from '../../../core/result.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Actor } from '../../actor.ts';
import { type AuditedChange, changeWithAudit } from '../../change-with-audit.ts';
import { saveFollowsRoutes } from '../../notifications/routes/route-accounts.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { checkMayFollowRoutes, checkZonesExist, checkZonesGrantable } from './account-permissions.ts';
import { hashOneTimeCode } from './create-sign-in-link.ts';
import {
  lockAccount,
  accountAuditSubject,
  type AccountRecord,
  findAccountBy,
  sealEmail,
  type AccountStores,
} from './stored-account.ts';

export interface AccountRegistration {
  readonly handle: string;
  readonly name?: string | undefined;
  /** Invitation code; undefined for open sign-up. */
  readonly code?: string | undefined;
}

interface Grant {
  readonly role: AccountRecord['role'];
  readonly zones: readonly string[] | null;
  readonly invitation: string | null;
}

/** An uninvited account sees nothing until an admin gives it zones. */
const SIGNED_UP: Grant = { role: 'viewer', zones: [], invitation: null };
const VALID_INVITATION = 'FROM invitations WHERE code_hash = $1 AND expires_at > now()';

const invalidInvitation = () =>
  errorOutcome('unauthorized', 'this invitation was used or withdrawn, or has expired: ask for another one');
const usernameTaken = (handle: string) =>
  errorOutcome('account-exists', `the username ${handle} is taken: choose another`);

/** Returns the role and zones that an invitation grants, without redeeming it. */
export async function previewInvitation(
  { database }: DatabaseStore,
  code: string,
): Promise<Outcome<InvitationPreview>> {
  const { rows } = await database.query<InvitationPreview>(
    `SELECT role, CASE WHEN zones IS NOT NULL THEN (
       SELECT coalesce(jsonb_agg(jsonb_build_object('id', own.id, 'name', coalesce(z.name, own.id)) ORDER BY own.id), '[]')
       FROM unnest(invitations.zones) own (id) LEFT JOIN zones z ON z.id = own.id) END AS zones
     ${VALID_INVITATION}`,
    [hashOneTimeCode(code)],
  );
  return rows[0] === undefined ? invalidInvitation() : successResult(rows[0]);
}

/** Returns the error that `registerAccount` would, without redeeming the invitation. */
export async function checkRegistration(
  { database }: DatabaseStore,
  { handle, code }: AccountRegistration,
): Promise<Outcome<undefined>> {
  if (code !== undefined) {
    const invitations = await database.query(`SELECT ${VALID_INVITATION}`, [hashOneTimeCode(code)]);
    if (invitations.rowCount === 0) return invalidInvitation();
  }
  const { rowCount } = await database.query('SELECT FROM accounts WHERE handle = $1', [handle]);
  return rowCount === 0 ? successResult(undefined) : usernameTaken(handle);
}

/** Redeems the invitation and creates the account. The caller rolls back on an error. */
export async function registerAccount(
  client: PoolClient,
  keyRing: KeyRing,
  { handle, name = handle, code }: AccountRegistration,
  passwordHash: string | null,
): Promise<Outcome<AuditedChange<AccountRecord>>> {
  const grant = code === undefined ? SIGNED_UP : await redeemInvitation(client, code);
  if (grant === undefined) return invalidInvitation();
  const id = randomUUID();
  const { rowCount } = await client.query(
    'INSERT INTO accounts (id, handle, name, role, zones, password_hash) VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT DO NOTHING',
    [id, handle, name, grant.role, grant.zones, passwordHash],
  );
  if (rowCount === 0) return usernameTaken(handle);
  return successResult({
    result: await lockAccount(client, keyRing, id),
    audit: [{ action: 'account.add', subject: accountAuditSubject(handle), before: null, after: { name, ...grant } }],
  });
}

async function redeemInvitation(client: PoolClient, code: string): Promise<Grant | undefined> {
  const { rows } = await client.query<Grant>(`DELETE ${VALID_INVITATION} RETURNING role, zones, id AS invitation`, [
    hashOneTimeCode(code),
  ]);
  return rows[0];
}

/** Creates an account without a password. Its first sign-in uses a link; see create-sign-in-link.ts. */
export async function addAccount(
  { database, keyRing }: AccountStores,
  actor: Actor,
  { handle, name = handle, email, role, zones, follows_routes: followsRoutes = false }: NewAccount,
): Promise<Outcome<AccountRecord>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const outOfScope = checkZonesGrantable(actor, zones);
    if (outOfScope !== undefined) return { ok: false, error: outOfScope };
    const known = await checkZonesExist(client, zones);
    if (!known.ok) return known;
    const allowed = followsRoutes ? checkMayFollowRoutes(role, zones?.length !== 0) : undefined;
    if (allowed?.ok === false) return allowed;
    const id = randomUUID();
    const { sealed, hash } = sealEmail(keyRing, id, email);
    const { rowCount } = await client.query(
      `INSERT INTO accounts (id, handle, name, email_sealed, email_hash, role, zones) VALUES ($1, $2, $3, $4, $5, $6, $7)
       ON CONFLICT DO NOTHING`,
      [id, handle, name, sealed, hash, role, zones],
    );
    if (rowCount === 0)
      return errorOutcome(
        'account-exists',
        `an account with the username ${handle} or this email address already exists`,
      );
    if (followsRoutes) await saveFollowsRoutes(client, id, true);
    const result = await findAccountBy(client, keyRing, 'id', id);
    if (result === undefined) throw new Error('the inserted account is missing');
    const after = { name, email, role, zones, ...(followsRoutes && { follows_routes: true }) };
    return successResult({
      result,
      audit: [{ action: 'account.add', subject: accountAuditSubject(handle), before: null, after }],
    });
  });
}
