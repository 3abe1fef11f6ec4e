import type { LimitRequest } from '../../../core/detection/rules/plan-limits.ts';
import { isCounter } from '../../../core/telemetry/counter.ts';
import type { Actor } from '../../actor.ts';
import { loadSeriesGroups } from './choose-unit.ts';
import type { Queryable } from './load-limits.ts';

export type CounterMisfit = 'limitsTotal' | 'isNoCounter';

/** Whether a limit compares a counter's total, or the consumption of a value that is no counter. */
export async function findCounterMisfit(
  database: Queryable,
  actor: Actor,
  request: LimitRequest,
): Promise<CounterMisfit | undefined> {
  if ((request.above ?? request.below) === undefined) return undefined;
  const groups = await loadSeriesGroups(database, actor, request);
  if (groups.length === 0) return undefined;
  if (typeof request.per === 'string') return groups.some(isCounter) ? undefined : 'isNoCounter';
  return groups.some(isCounter) ? 'limitsTotal' : undefined;
}
