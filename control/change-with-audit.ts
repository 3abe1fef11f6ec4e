import type { Pool, PoolClient } from 'pg';
import { successResult } from '../core/result.ts';
import { inTransaction } from '../platform/postgres/transaction.ts';
import { checkRole, type Actor, type Role } from './actor.ts';
import { appendAudit } from './security/audit/append-audit.ts';
import type { AuditEvent } from './security/audit/audit-entry.ts';
import type { Outcome, OperationError } from './outcome.ts';

export interface AuditedChange<T> {
  readonly result: T;
  /** Audit events for everything that changed; empty only if nothing did. */
  readonly audit: readonly AuditEvent[];
}

/**
 * Checks the actor's role, runs `change` and appends its audit events in one transaction. An error rolls everything
 * back. All operator changes go through this function.
 */
export async function changeWithAudit<T>(
  database: Pool,
  actor: Actor,
  needs: Role,
  change: (client: PoolClient) => Promise<Outcome<AuditedChange<T>>>,
): Promise<Outcome<T>> {
  const forbidden = checkRole(needs, actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  try {
    return await inTransaction(database, async (client) => {
      const changed = await change(client);
      if (!changed.ok) throw new RollbackError(changed.error);
      await appendAudit(client, actor, changed.value.audit);
      return successResult(changed.value.result);
    });
  } catch (error) {
    if (error instanceof RollbackError) return { ok: false, error: error.reason };
    throw error;
  }
}

/** Thrown to roll back the transaction; never escapes `changeWithAudit`. */
class RollbackError extends Error {
  readonly reason: OperationError;

  constructor(reason: OperationError) {
    super(reason.detail);
    this.reason = reason;
  }
}
