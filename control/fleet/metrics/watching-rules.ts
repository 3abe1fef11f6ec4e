import type { Pool } from 'pg';
import { RuleIndex } from '../../../core/detection/engine/rule-index.ts';
import { loadActiveRules } from '../../alerting/rules/active-rules.ts';
import { loadRuleTargets } from '../devices/metric-watch.ts';

/** The ids of the enabled rules that read a device's metric. */
export async function listWatchingRules(database: Pool, device: string, metric: string): Promise<string[]> {
  const index = new RuleIndex(await loadActiveRules(database));
  const targets = await loadRuleTargets(database, [device]);
  return targets.flatMap((target) => index.rulesFor(metric, target).map(({ id }) => id));
}
