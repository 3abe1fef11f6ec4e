import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { listAudit, type AuditFilter, type AuditLogEntry } from './list-audit.ts';

/** Like `listAudit`, but also records the read in the audit log. */
export async function readAudit(
  stores: DatabaseStore,
  actor: Actor,
  filter: AuditFilter,
): Promise<Outcome<readonly AuditLogEntry[]>> {
  if (actor.zones !== null) return rejectWith('forbidden', 'the audit log covers all zones, and your account does not');
  const found = await listAudit(stores, actor, filter);
  if (!found.ok) return found;
  const audited = await changeWithAudit(stores.database, actor, 'admin', () => {
    const fact = { action: 'audit.read', subject: 'audit:entries', before: null, after: { ...filter } } as const;
    return Promise.resolve(accept({ result: undefined, facts: [fact] }));
  });
  return audited.ok ? found : audited;
}
