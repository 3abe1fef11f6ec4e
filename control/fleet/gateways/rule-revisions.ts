import type { Pool } from 'pg';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { ANY_METRIC } from '../../../core/detection/rules/rule-parts.ts';
import { readLatestReadings, type NamedSeries } from '../../../platform/postgres/readings/read-series.ts';
import { unixMicrosecondsSql } from '../../../platform/postgres/readings/series-query.ts';
import type { Stores } from '../../stores.ts';
import { loadSeriesAs } from '../readings/series-views.ts';

const OLDER_GATEWAY = /^0\.[0-7]\./;

/** Gateways up to 0.7.0 know neither voids nor replacements, nor mappings that keep or ignore a text. */
export const isOlderGateway = (version: string): boolean => OLDER_GATEWAY.test(version);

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
 * The metrics for which an older gateway would restate a deleted alarm, or that of a replaced sensor, unless their
 * revision is withheld. A new rule still sees the other sensors' alarms of the past day, which detection holds.
 */
export async function listOutdatedAlarms(database: Pool, gateway: string, version: string): Promise<string[]> {
  if (!isOlderGateway(version)) return [];
  const { rows } = await database.query<NamedSeries & { replacedUs: number | null }>(
    `SELECT device_id AS device, metric_id AS "metricId", m.name, m.unit, ${unixMicrosecondsSql('d.replaced_at')} AS "replacedUs"
     FROM gateway_devices a JOIN metrics m USING (device_id) JOIN devices d ON d.id = device_id
     WHERE a.gateway_id = $1 AND m.unit IS NULL AND (d.replaced_at IS NOT NULL
       OR EXISTS (SELECT FROM reading_voids v WHERE v.device_id = m.device_id AND v.metric_id = m.metric_id))`,
    [gateway],
  );
  const stored = await readLatestReadings(database, await loadSeriesAs(database, rows, 'stored'));
  const kept = await readLatestReadings(database, await loadSeriesAs(database, rows, 'kept'));
  return rows.flatMap(({ name, replacedUs }, at) => {
    const { value, timeUs = 0 } = stored[at] ?? {};
    return value === true && (timeUs !== kept[at]?.timeUs || timeUs < (replacedUs ?? 0)) ? name : [];
  });
}
