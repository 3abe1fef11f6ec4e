import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { listAudit, type AuditChoice, type ListedEntry } from './list-audit.ts';

/** As `listAudit`, and writes down that somebody has read it. */
export async function readAudit(
  stores: DatabaseStore,
  actor: Actor,
  choice: AuditChoice,
): Promise<Outcome<readonly ListedEntry[]>> {
  if (actor.zones !== null) return rejectWith('forbidden', 'the audit log covers all zones, and your account does not');
  const found = await listAudit(stores, actor, choice);
  if (!found.ok) return found;
  const noted = await changeWithAudit(stores.database, actor, 'admin', () => {
    const fact = { action: 'audit.read', subject: 'audit:entries', before: null, after: { ...choice } } as const;
    return Promise.resolve(accept({ result: undefined, facts: [fact] }));
  });
  return noted.ok ? found : noted;
}
