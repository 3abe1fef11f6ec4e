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

/** Of an operator whose way nobody has told, as that of an earlier version. */
const UNTOLD: TransitionAuditContext = { via: 'worker', from: null, role: 'operator' };

/** Writes down what operators did to alerts, as the last part of the transaction that stores it for the first time. */
export async function auditAlertActions(client: PoolClient, stored: readonly StoredAction[]): Promise<void> {
  for (const { cursor, transition, asked = UNTOLD } of stored) {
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

/** Undefined for detection. */
function nameOf(actor: string): Actor['name'] | undefined {
  const [, token, handle] = /^operator:(?:(token:.+)|(.+))$/s.exec(actor) ?? [];
  if (token !== undefined) return `token:${token.slice('token:'.length)}`;
  return handle === undefined ? undefined : `operator:${handle}`;
}
