import type { Pool } from 'pg';
import type { RuleTargetDevice } from '../../../core/detection/engine/rule-index.ts';
import { allowedBand, selectBandRules, watchesValues } from '../../../core/detection/rules/allowed-band.ts';
import type { NamedSeries } from '../../../platform/postgres/readings/read-series.ts';
import type { ActiveRuleCache } from '../../alerting/rules/active-rules.ts';
import { mutedUntilField } from '../../alerting/rules/muted-until.ts';
import { deviceZonesSql } from '../zones/device-in-zone.ts';

/** Loads the tags, zones and metrics that rules are matched against, in one statement. */
export async function loadRuleTargets(database: Pool, ids: readonly string[]): Promise<readonly RuleTargetDevice[]> {
  const { rows } = await database.query<RuleTargetDevice & { units: Record<string, string | null> | null }>(
    `SELECT d.id AS device, d.tags, ${deviceZonesSql()} AS zones,
       (SELECT json_object_agg(m.name, m.unit) FROM metrics m WHERE m.device_id = d.id) AS units
     FROM devices d WHERE d.id = ANY($1)`,
    [ids],
  );
  return rows.map(({ units, ...target }) => ({ ...target, metrics: new Map(Object.entries(units ?? {})) }));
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
  const watching = rules.filter((rule) => watchesValues(rule, unit, target.metrics ?? new Map()));
  const mutes = watching.flatMap((rule) => rule.mutes);
  return {
    band,
    watched: watching.length > 0,
    ...mutedUntilField(mutes, target.device),
    rule_unit: band === null ? null : (thresholds.find((rule) => rule.unit !== undefined)?.unit ?? null),
  };
}
