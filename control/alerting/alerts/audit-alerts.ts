import type { PoolClient } from 'pg';
import type { TransitionAuditContext, Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { Actor } from '../../actor.ts';
import { appendAudit } from '../../security/audit/append-audit.ts';
import type { AuditAction } from '../../security/audit/audit-entry.ts';

interface StoredAction {
  readonly cursor: string;
  readonly transition: Transition;
  readonly asked?: TransitionAuditContext;
}

/** Default for transitions written by earlier releases, which did not record the request's origin. */
const UNKNOWN_ORIGIN: TransitionAuditContext = { via: 'worker', from: null, role: 'operator' };

/** Audits operator actions on alerts. Call last in the transaction that first stores them. */
export async function auditAlertActions(client: PoolClient, stored: readonly StoredAction[]): Promise<void> {
  for (const { cursor, transition, asked = UNKNOWN_ORIGIN } of stored) {
    const name = nameOf(transition.actor);
    if (name === undefined) continue;
    const { alert_id: id, version, decided_us: decidedUs, note = null, rule, subject } = transition;
    const decidedAt = new Date(decidedUs / 1000).toISOString();
    const after = { version, rule, about: subject, note, decided_at: decidedAt, cursor };
    const action = actionOf(transition);
    await appendAudit(client, { name, ...asked, zones: null }, [
      { action, subject: `alert:${id}`, before: null, after },
    ]);
  }
}

function actionOf({ kind, acknowledged_by: by }: Transition): AuditAction {
  if (kind === 'cancelled') return 'alert.cancel';
  return by === undefined ? 'alert.release' : 'alert.acknowledge';
}

/** Returns undefined if the transition came from detection. */
function nameOf(actor: string): Actor['name'] | undefined {
  const [, token, handle] = /^operator:(?:(token:.+)|(.+))$/s.exec(actor) ?? [];
  if (token !== undefined) return `token:${token.slice('token:'.length)}`;
  return handle === undefined ? undefined : `operator:${handle}`;
}
