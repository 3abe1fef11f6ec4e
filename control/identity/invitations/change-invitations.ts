import { randomBytes, randomUUID } from 'node:crypto';
import type { PoolClient } from 'pg';
import type { Invitation } from '../../../contracts/api/sessions.ts';
import { accept } from '../../../core/result.ts';
import { checkZonesExist, checkZonesGrantable } from '../accounts/account-permissions.ts';
import { hashLinkCode } from '../accounts/create-sign-in-link.ts';
import type { Actor, Role } from '../../actor.ts';
import type { AuditEvent } from '../../security/audit/audit-entry.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { selectInvitations } from './find-invitations.ts';
import { coversZonesSql } from '../../zone-scope.ts';

const TTL_DAYS = 7;

export interface AddedInvitation {
  readonly invitation: Invitation;
  /** Goes into the fragment of the console URL, which is never sent to servers or logged. */
  readonly code: string;
}

/** Creates a single-use invitation, valid for a week, that grants the given role and zones. */
export async function addInvitation(
  { database }: DatabaseStore,
  actor: Actor,
  { role, zones }: { readonly role: Role; readonly zones: readonly string[] | null },
): Promise<Outcome<AddedInvitation>> {
  const code = randomBytes(24).toString('base64url');
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const outOfScope = checkZonesGrantable(actor, zones);
    if (outOfScope !== undefined) return { ok: false, error: outOfScope };
    const known = await checkZonesExist(client, zones);
    if (!known.ok) return known;
    await client.query('DELETE FROM invitations WHERE expires_at < now()');
    const id = randomUUID();
    await client.query(
      `INSERT INTO invitations (id, code_hash, role, zones, created_by, expires_at)
       VALUES ($1, $2, $3, $4, $5, now() + $6 * interval '1 day')`,
      [id, hashLinkCode(code), role, zones, actor.name.replace(/^operator:/, ''), TTL_DAYS],
    );
    const [invitation] = await selectInvitations(client, actor, { id, limit: 1 });
    if (invitation === undefined) throw new Error('the inserted invitation is missing');
    return accept({
      result: { invitation, code },
      audit: [{ action: 'invitation.add', subject: subjectOf(id), before: null, after: { role, zones } }],
    });
  });
}

/** Revokes an unused invitation. */
export async function withdrawInvitation(
  { database }: DatabaseStore,
  actor: Actor,
  id: string,
): Promise<Outcome<undefined>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const { rows } = await client.query<{ role: Role; zones: readonly string[] | null }>(
      `DELETE FROM invitations WHERE id = $1 AND ${coversZonesSql('$2', 'zones')} RETURNING role, zones`,
      [id, actor.zones],
    );
    const [before] = rows;
    if (before === undefined) return rejectWith('not-found', `there is no invitation ${id}`);
    return accept({
      result: undefined,
      audit: [{ action: 'invitation.withdraw', subject: subjectOf(id), before, after: null }],
    });
  });
}

/** Withdraws the invitations that an account could no longer create: a demoted admin could use one to regain the lost rights. */
export async function withdrawExcessInvitations(client: PoolClient, accountId: string): Promise<readonly AuditEvent[]> {
  const { rows } = await client.query<{ id: string; role: Role; zones: readonly string[] | null }>(
    `DELETE FROM invitations i USING accounts a
     WHERE a.id = $1 AND (a.disabled OR a.role <> 'admin' OR NOT ${coversZonesSql('a.zones', 'i.zones')})
       AND (i.created_by = a.handle OR i.created_by IN (SELECT 'token:' || id FROM machine_tokens WHERE account_id = a.id))
     RETURNING i.id, i.role, i.zones`,
    [accountId],
  );
  return rows.map(({ id, ...before }) => ({
    action: 'invitation.withdraw',
    subject: subjectOf(id),
    before,
    after: null,
  }));
}

const subjectOf = (id: string): string => `invitation:${id}`;
