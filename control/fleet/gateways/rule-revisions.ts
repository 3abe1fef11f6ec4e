import type { Pool } from 'pg';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { ANY_METRIC } from '../../../core/detection/rules/rule-parts.ts';
import { readLatestReadings, type NamedSeries } from '../../../platform/postgres/readings/read-series.ts';
import type { Stores } from '../../stores.ts';
import { loadSeriesAs } from '../readings/series-views.ts';

/** Gateways of these releases ignore voids. */
const RESTATES_DELETED = /^0\.[0-7]\./;

/** The registry version of the newest enabled rule on each metric. Undefined until the projection has all of them. */
export async function readRuleRevisions({ database, redis }: Stores, withheld: readonly string[] = []) {
  const { rows } = await database.query<{ metric: string; revision: number }>(
    `SELECT metric, max(registry_version)::float8 AS revision
     FROM current_rules, jsonb_array_elements_text(
       coalesce(stored_definition #> '{scope,metrics}', jsonb_path_query_array(stored_definition, '$.inputs.*.metric'))) metric
     WHERE enabled AND metric <> ALL($1) GROUP BY metric ORDER BY metric`,
    [[ANY_METRIC, ...withheld]],
  );
  const projected = Number(await redis.get(redisKeys.registryVersion));
  if (rows.some(({ revision }) => revision > projected)) return undefined;
  return Object.fromEntries(rows.map(({ metric, revision }) => [metric, revision]));
}

/**
 * The metrics for which an older gateway would restate a deleted alarm, unless their revision is withheld. A new rule
 * still sees the other sensors' alarms of the past day, which detection holds.
 */
export async function listDeletedAlarms(database: Pool, gateway: string, version: string): Promise<string[]> {
  if (!RESTATES_DELETED.test(version)) return [];
  const { rows } = await database.query<NamedSeries>(
    `SELECT DISTINCT device_id AS device, metric_id AS "metricId", m.name, m.unit FROM gateway_devices a
     JOIN reading_voids USING (device_id) JOIN metrics m USING (device_id, metric_id) WHERE a.gateway_id = $1 AND m.unit IS NULL`,
    [gateway],
  );
  const stored = await readLatestReadings(database, await loadSeriesAs(database, rows, 'stored'));
  const kept = await readLatestReadings(database, await loadSeriesAs(database, rows, 'kept'));
  return rows.flatMap(({ name }, at) =>
    stored[at]?.value === true && stored[at].timeUs !== kept[at]?.timeUs ? name : [],
  );
}
