import { ANY_METRIC } from '../../../core/detection/rules/rule-parts.ts';
import { VELOCITY_AXES } from '../../../core/detection/signal/geophone.ts';
import type { DatabaseStore } from '../../stores.ts';

/**
 * The metrics that rules with `emits: trigger` read. Includes disabled rules, which may be enabled while a gateway is
 * offline. A geofence has no metrics in its scope: it reads positions.
 */
export async function listVotingMetrics(database: DatabaseStore['database']): Promise<string[]> {
  const { rows } = await database.query<{ metric: string }>(
    `SELECT DISTINCT metric
     FROM current_rules, jsonb_array_elements_text(
       CASE kind WHEN 'geofence' THEN '["lat","lon"]' ELSE stored_definition #> '{scope,metrics}' END) metric
     WHERE stored_definition ->> 'emits' = 'trigger' AND metric <> $1 ORDER BY metric`,
    [ANY_METRIC],
  );
  const metrics = rows.map(({ metric }) => metric);
  // Acceleration is also derived from a geophone's velocity.
  return metrics.includes('acc_z') ? [...new Set([...metrics, ...VELOCITY_AXES])] : metrics;
}
