import assert from 'node:assert/strict';
import { planRollback, type RollbackPlan } from '../../../cli/system/migrations/plan-rollback.ts';
import type { Queryable } from '../../../platform/postgres/catalog.ts';
import { ROLLBACK_TARGETS } from '../../../platform/postgres/rollback-target.ts';

export async function planRollbackTo(release: string, database: Queryable): Promise<RollbackPlan> {
  const target = ROLLBACK_TARGETS.find((each) => each.release === release);
  return await planRollback(database, target ?? assert.fail(`${release} is no rollback target`));
}
