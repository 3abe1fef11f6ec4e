/** The demo's earthquake network, which is in service only for those who may want earthquakes. */
import type { Pool } from 'pg';
import { DEMO_EARTHQUAKE_RULE, DEMO_SHAKING_RULE } from '../../../core/demo/demo-rules.ts';
import { DEMO_SENSOR_IDS } from '../../../core/demo/demo-sensors.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { successResult } from '../../../core/result.ts';
import { SYSTEM_ACTOR } from '../../actor.ts';
import { insertRuleVersions } from '../../alerting/rules/write-rules.ts';
import { changeRegistry } from '../../change-registry.ts';
import { loadMonitors } from '../../fleet/overview/monitors.ts';
import type { DatabaseStore } from '../../stores.ts';
import { listDemoRules } from './demo-manifest.ts';

type Queryable = Pick<Pool, 'query'>;

const SEISMIC_RULES = [DEMO_EARTHQUAKE_RULE, DEMO_SHAKING_RULE];
/** Parameters: the ids of the demo's sensors, and whether the stations should be retired. */
const IS_STATION_TO_CHANGE = 'id IN (TABLE demo_devices) AND id <> ALL($1) AND (retired_at IS NOT NULL) <> $2';

/** True until an admin has chosen to monitor something else. */
export async function wantsDemoEarthquakes(database: Queryable): Promise<boolean> {
  return ((await loadMonitors(database)) ?? 'earthquakes') === 'earthquakes';
}

/** Once either of the demo's seismic rules is edited, both may watch real stations. */
export async function areSeismicRulesUnedited(database: Queryable): Promise<boolean> {
  return (await listDemoRules(database)).every(({ rule, kept }) => kept === null || !SEISMIC_RULES.includes(rule));
}

/** Retires the demo's stations and disables their rules, or restores both. Returns whether anything had to change. */
export async function setDemoStationsRetired(stores: DatabaseStore, isRetired: boolean): Promise<boolean> {
  const values = [DEMO_SENSOR_IDS, isRetired];
  const { rowCount } = await stores.database.query(`SELECT FROM devices WHERE ${IS_STATION_TO_CHANGE}`, values);
  if (rowCount === 0) return false;
  await changeRegistry(stores, SYSTEM_ACTOR, { needs: 'admin', revokesAccess: isRetired }, async (client, version) => {
    // A removal may have begun meanwhile, whose devices must stay retired.
    await client.query(
      `UPDATE devices SET disabled = $2, retired_at = CASE WHEN $2 THEN now() END, version = version + 1, registry_version = $3
       WHERE ${IS_STATION_TO_CHANGE} AND (SELECT state = 'installed' FROM demo)`,
      [...values, version],
    );
    if (!(await areSeismicRulesUnedited(client))) return successResult({ result: {}, audit: [] });
    const { rows } = await client.query<{ definition: object; version: number }>(
      'SELECT definition, version FROM current_rules WHERE id = ANY($1) AND id IN (SELECT rule_id FROM demo_rules)',
      [SEISMIC_RULES],
    );
    const rules = rows.map((row) => ruleSchema.parse({ ...row.definition, version: row.version, enabled: !isRetired }));
    const written = await insertRuleVersions(client, SYSTEM_ACTOR, rules, version);
    return written.ok ? successResult({ result: {}, audit: written.value }) : written;
  });
  return true;
}
