import type { Pool } from 'pg';
import type { RuleTargetDevice } from '../../../core/detection/engine/rule-index.ts';
import { allowedBand, selectBandRules, watchesValues } from '../../../core/detection/rules/allowed-band.ts';
import type { NamedSeries } from '../../../platform/postgres/readings/read-series.ts';
import type { ActiveRuleCache } from '../../alerting/rules/active-rules.ts';

/** Loads the tags and zones that rule scopes are matched against, in one statement. */
export async function loadRuleTargets(database: Pool, ids: readonly string[]): Promise<readonly RuleTargetDevice[]> {
  const { rows } = await database.query<RuleTargetDevice>(
    `SELECT d.id AS device, d.tags, ARRAY(SELECT z.id FROM zones z WHERE ST_Covers(z.area, d.position::geometry)) AS zones
     FROM devices d WHERE d.id = ANY($1)`,
    [ids],
  );
  return rows;
}

/** Whether the enabled rules watch a device's metric, and which values they allow. */
export async function describeMetricWatch(
  cache: ActiveRuleCache,
  target: RuleTargetDevice,
  { name, unit }: Pick<NamedSeries, 'name' | 'unit'>,
) {
  const { rules } = await cache.applicableTo(target, [name]);
  const thresholds = selectBandRules(rules);
  const band = allowedBand(thresholds, unit);
  return {
    band,
    watched: rules.some((rule) => watchesValues(rule, unit)),
    rule_unit: band === null ? null : (thresholds.find((rule) => rule.unit !== undefined)?.unit ?? null),
  };
}
