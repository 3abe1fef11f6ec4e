/** The rules and sites that the demo's removal deletes. */
import type { NamedRef } from '../../../contracts/api/common.ts';
import type { DatabaseStore } from '../../stores.ts';
import { DEMO_ONLY_SITES_SQL, IS_DEMO_LIMIT_SQL } from './demo-belongings.ts';
import { listDemoRules, type DemoRule } from './demo-manifest.ts';

/** The demo's rules, and every limit for its devices and sites. Those go even if they are the user's, as they would watch nothing. */
export async function listRulesOfRemoval({ database }: DatabaseStore): Promise<readonly DemoRule[]> {
  const { rows: limits } = await database.query<DemoRule>(
    `SELECT id AS rule, version, enabled, NULL AS kept FROM current_rules WHERE ${IS_DEMO_LIMIT_SQL} ORDER BY id`,
  );
  const others = (await listDemoRules(database)).filter(({ rule }) => !limits.some((limit) => limit.rule === rule));
  // Limits go first, because deleting a rule gives a new version to each limit that overrides it.
  return [...limits, ...others];
}

export async function listSitesOfRemoval({ database }: DatabaseStore): Promise<readonly NamedRef[]> {
  return (await database.query<NamedRef>(`${DEMO_ONLY_SITES_SQL} ORDER BY z.name`)).rows;
}
