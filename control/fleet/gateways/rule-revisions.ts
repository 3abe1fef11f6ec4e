import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { ANY_METRIC } from '../../../core/detection/rules/rule-parts.ts';
import type { Stores } from '../../stores.ts';

/** The registry version of the newest enabled rule on each metric. Undefined until the projection has all of them. */
export async function readRuleRevisions({ database, redis }: Stores): Promise<Record<string, number> | undefined> {
  const { rows } = await database.query<{ metric: string; revision: number }>(
    `SELECT metric, max(registry_version)::float8 AS revision
     FROM current_rules, jsonb_array_elements_text(
       coalesce(stored_definition #> '{scope,metrics}', jsonb_path_query_array(stored_definition, '$.inputs.*.metric'))) metric
     WHERE enabled AND metric <> $1 GROUP BY metric ORDER BY metric`,
    [ANY_METRIC],
  );
  const projected = Number(await redis.get(redisKeys.registryVersion));
  if (rows.some(({ revision }) => revision > projected)) return undefined;
  return Object.fromEntries(rows.map(({ metric, revision }) => [metric, revision]));
}
