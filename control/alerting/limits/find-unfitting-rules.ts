import { isExemption } from '../../../core/detection/rules/exceptions.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { skipReasonOf } from '../../../core/detection/rules/skip-reason.ts';
import type { Actor } from '../../actor.ts';
import { loadTargetsWithSeries } from '../rules/watched-devices.ts';
import { loadRulesSelecting, type Queryable } from './load-limits.ts';
import { rulesWatching } from './watching-rules.ts';

/** The enabled limits and rules that watch a device's metric, but cannot convert its unit to theirs. */
export async function findUnfittingRules(
  database: Queryable,
  { zones }: Actor,
  device: string,
  metric: string,
): Promise<readonly Rule[]> {
  const [target] = await loadTargetsWithSeries(database, zones, device);
  const series = target?.series.find(({ name }) => name === metric);
  if (target === undefined || series === undefined) return [];
  return rulesWatching(await loadRulesSelecting(database, target), target).filter(
    (rule) => rule.kind !== 'quorum' && !isExemption(rule) && skipReasonOf(rule, series) === 'wrong_unit',
  );
}
