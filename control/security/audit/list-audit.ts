import { successResult } from '../../../core/result.ts';
import { checkRole, type Actor, type Role } from '../../actor.ts';
import { type Outcome, errorOutcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import type { AuditAction, AuditedFields } from './audit-entry.ts';
import { changeWithAudit } from '../../change-with-audit.ts';

export interface AuditLogEntry {
  readonly seq: number;
  readonly at: string;
  readonly actor: string;
  readonly via: string;
  readonly from: string | null;
  readonly role: Role;
  readonly action: AuditAction;
  readonly subject: string;
  readonly before: AuditedFields | null;
  readonly after: AuditedFields | null;
}

export interface AuditFilter {
  readonly actor?: string | undefined;
  readonly action?: AuditAction | undefined;
  /** A subject such as `device:dev-1`, or a type prefix such as `device:`. */
  readonly subject?: string | undefined;
  /** Only entries with a lower sequence number. */
  readonly before?: number | undefined;
  readonly limit: number;
}

/** Lists audit entries, newest first. */
export async function listAudit(
  { database }: DatabaseStore,
  actor: Actor,
  { actor: by, action, subject, before, limit }: AuditFilter,
): Promise<Outcome<readonly AuditLogEntry[]>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const { rows } = await database.query<{ entry: string }>(
    `SELECT entry FROM audit_entries
     WHERE ($1::text IS NULL OR actor = $1) AND ($2::text IS NULL OR action = $2)
       AND ($3::text IS NULL OR subject = $3 OR (right($3, 1) = ':' AND starts_with(subject, $3)))
       AND ($4::bigint IS NULL OR seq < $4)
     ORDER BY seq DESC LIMIT $5`,
    [by ?? null, action ?? null, subject ?? null, before ?? null, limit],
  );
  return successResult(rows.map(({ entry }) => JSON.parse(entry) as AuditLogEntry));
}

/** Like `listAudit`, but also records the read in the audit log. */
export async function readAudit(
  stores: DatabaseStore,
  actor: Actor,
  filter: AuditFilter,
): Promise<Outcome<readonly AuditLogEntry[]>> {
  if (actor.zones !== null)
    return errorOutcome('forbidden', 'the audit log covers all zones, and your account does not');
  const found = await listAudit(stores, actor, filter);
  if (!found.ok) return found;
  const audited = await changeWithAudit(stores.database, actor, 'admin', () => {
    const event = { action: 'audit.read', subject: 'audit:entries', before: null, after: { ...filter } } as const;
    return Promise.resolve(successResult({ result: undefined, audit: [event] }));
  });
  return audited.ok ? found : audited;
}
