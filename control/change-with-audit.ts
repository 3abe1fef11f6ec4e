import type { Pool, PoolClient } from 'pg';
import { accept } from '../core/result.ts';
import { inTransaction } from '../platform/postgres/transaction.ts';
import { refuseBelow, type Actor, type Role } from './actor.ts';
import { appendAudit } from './security/audit/append-audit.ts';
import type { AuditFact } from './security/audit/audit-entry.ts';
import type { Outcome, Refusal } from './outcome.ts';

export interface Change<T> {
  readonly result: T;
  /** Everything that was changed, for the audit; empty only when all is as it was. */
  readonly facts: readonly AuditFact[];
}

/**
 * The one way to change something: checks the role, lets `change` write, and writes down what was done in the same transaction. A
 * refusal leaves everything as it was.
 */
export async function changeWithAudit<T>(
  database: Pool,
  actor: Actor,
  needs: Role,
  change: (client: PoolClient) => Promise<Outcome<Change<T>>>,
): Promise<Outcome<T>> {
  const forbidden = refuseBelow(needs, actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  try {
    return await inTransaction(database, async (client) => {
      const changed = await change(client);
      if (!changed.ok) throw new Undone(changed.error);
      await appendAudit(client, actor, changed.value.facts);
      return accept(changed.value.result);
    });
  } catch (error) {
    if (error instanceof Undone) return { ok: false, error: error.refusal };
    throw error;
  }
}

/** Rolls the transaction back, and goes no further. */
class Undone extends Error {
  readonly refusal: Refusal;

  constructor(refusal: Refusal) {
    super(refusal.detail);
    this.refusal = refusal;
  }
}
