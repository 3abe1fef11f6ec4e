import type { Pool } from 'pg';
import { namedMetricsOf } from '../../../core/detection/rules/rule-metrics.ts';
import type { KnownRuleReferences, MetricInScope } from '../../../core/detection/rules/rule-warnings.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { deviceVisibleSql } from '../../actor.ts';
import type { ZoneScope } from '../../zone-scope.ts';
import { ruleVisibleSql } from './stored-rule.ts';
import { deviceInZoneSql } from '../../fleet/zones/device-in-zone.ts';
import { STATED_UNIT_SQL } from '../../fleet/metrics/value-units.ts';

/** Loads the devices, zones, tags, metrics and rules that a rule can refer to within the actor's zones. */
export async function loadRegistryNames(database: Pool, actorZones: ZoneScope): Promise<KnownRuleReferences> {
  const { rows } = await database.query<{ what: string; name: string; emits: boolean }>(
    `WITH seen AS (SELECT id, tags FROM devices d WHERE ${deviceVisibleSql('$1')})
     SELECT 'device' AS what, id AS name, false AS emits FROM seen
     UNION ALL SELECT 'zone', id, false FROM zones WHERE $1::text[] IS NULL OR id = ANY($1)
     UNION ALL SELECT DISTINCT 'tag', unnest(tags), false FROM seen
     UNION ALL SELECT DISTINCT 'metric', name, false FROM metrics WHERE device_id IN (SELECT id FROM seen)
     UNION ALL (SELECT 'rule', id, coalesce(stored_definition->>'emits' = 'trigger', false)
       FROM current_rules r WHERE ${ruleVisibleSql('$1')} ORDER BY id)`,
    [actorZones],
  );
  const named = (what: string): ReadonlySet<string> =>
    new Set(rows.flatMap((row) => (row.what === what ? [row.name] : [])));
  return {
    devices: named('device'),
    zones: named('zone'),
    tags: named('tag'),
    metrics: named('metric'),
    rules: new Map(rows.flatMap(({ what, name, emits }) => (what === 'rule' ? [[name, emits] as const] : []))),
  };
}

/** Loads metrics, by default the rule's, with the units in which the devices in its scope send them. */
export async function readMetricsInScope(
  database: Pool,
  rule: Rule,
  actorZones: ZoneScope,
  metrics: readonly string[] = namedMetricsOf(rule),
): Promise<readonly MetricInScope[]> {
  if (rule.kind === 'quorum' || metrics.length === 0) return [];
  const { devices, zones, tags } = rule.scope;
  const { rows } = await database.query<MetricInScope>(
    `SELECT m.name AS metric, m.unit, count(*)::int AS devices, min(d.id) AS example,
       array_remove(array_agg(DISTINCT ${STATED_UNIT_SQL}), NULL) AS stated
     FROM metrics m JOIN devices d ON d.id = m.device_id
     WHERE m.name = ANY($1) AND ($2::text[] IS NULL OR d.id = ANY($2)) AND ($3::text[] IS NULL OR d.tags && $3)
       AND ${deviceVisibleSql('$5')} AND ($4::text[] IS NULL
            OR EXISTS (SELECT 1 FROM zones z WHERE z.id = ANY($4) AND ${deviceInZoneSql()}))
     GROUP BY m.name, m.unit ORDER BY m.name, m.unit`,
    [metrics, devices ?? null, tags ?? null, zones ?? null, actorZones],
  );
  return rows;
}
