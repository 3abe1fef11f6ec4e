import { randomBytes, randomUUID } from 'node:crypto';
import type { PoolClient } from 'pg';
import type { Invitation } from '../../../contracts/api/sessions.ts';
import { successResult } from '../../../core/result.ts';
import { checkRole, type Actor, type Role } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { idCursorSchema, pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import { type Outcome, errorOutcome } from '../../outcome.ts';
import type { AuditEvent } from '../../security/audit/audit-entry.ts';
import type { DatabaseStore } from '../../stores.ts';
import { coversZonesSql } from '../../zone-scope.ts';
import { checkZonesExist, checkZonesGrantable } from '../accounts/account-permissions.ts';
import { hashOneTimeCode } from '../accounts/create-sign-in-link.ts';

type InvitationRow = Omit<Invitation, 'created_at' | 'expires_at'> & {
  readonly created_at: Date;
  readonly expires_at: Date;
};

async function selectInvitations(
  database: Pick<PoolClient, 'query'>,
  { zones }: Actor,
  { id, after, limit }: { readonly id?: string; readonly after?: string | undefined; readonly limit: number },
): Promise<readonly Invitation[]> {
  const { rows } = await database.query<InvitationRow>(
    `SELECT i.id, i.role, i.created_by AS by, i.created_at, i.expires_at,
       CASE WHEN i.zones IS NULL THEN NULL ELSE coalesce((
         SELECT jsonb_agg(jsonb_build_object('id', own.id, 'name', coalesce(z.name, own.id)) ORDER BY own.id)
         FROM unnest(i.zones) own (id) LEFT JOIN zones z ON z.id = own.id), '[]') END AS zones
     FROM invitations i
     WHERE i.expires_at > now() AND ($1::text IS NULL OR i.id = $1) AND ($2::text IS NULL OR i.id > $2)
       AND ${coversZonesSql('$4', 'i.zones')} ORDER BY i.id LIMIT $3`,
    [id ?? null, after ?? null, limit, zones],
  );
  return rows.map((row) => ({
    ...row,
    created_at: row.created_at.toISOString(),
    expires_at: row.expires_at.toISOString(),
  }));
}

/** Lists the invitations that are unused and not expired. */
export async function listInvitations(
  { database }: DatabaseStore,
  actor: Actor,
  { limit, after }: PageQuery,
): Promise<Outcome<{ readonly items: Invitation[]; readonly next: string | null }>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const cursor = decodePageCursor(idCursorSchema, after);
  if (!cursor.ok) return cursor;
  const rows = await selectInvitations(database, actor, { after: cursor.value?.[0], limit: limit + 1 });
  return successResult(pageOfRows(rows, limit, { map: (row) => row, sortKey: ({ id }) => [id] }));
}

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
      [id, hashOneTimeCode(code), role, zones, actor.name.replace(/^operator:/, ''), TTL_DAYS],
    );
    const [invitation] = await selectInvitations(client, actor, { id, limit: 1 });
    if (invitation === undefined) throw new Error('the inserted invitation is missing');
    return successResult({
      result: { invitation, code },
      audit: [{ action: 'invitation.add', subject: subjectOf(id), before: null, after: { role, zones } }],
    });
  });
}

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
    if (before === undefined) return errorOutcome('not-found', `there is no invitation ${id}`);
    return successResult({
      result: undefined,
      audit: [{ action: 'invitation.withdraw', subject: subjectOf(id), before, after: null }],
    });
  });
}

/** Withdraws the invitations that an account could no longer create: a demoted admin could use one to regain the lost rights. */
export async function revokeOverprivilegedInvitations(
  client: PoolClient,
  accountId: string,
): Promise<readonly AuditEvent[]> {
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
