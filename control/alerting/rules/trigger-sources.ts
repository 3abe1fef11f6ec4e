import type { Pool } from 'pg';
import type { TriggerRuleWithMetrics } from '../../../core/detection/rules/earthquake-fields.ts';
import type { QuorumRule, Rule } from '../../../core/detection/rules/rule.ts';
import type { ZoneScope } from '../../zone-scope.ts';
import { parseRuleRows, SELECT_RULES_SQL } from '../limits/load-limits.ts';
import { readMetricsInScope } from './rule-references.ts';

/**
 * The trigger rules of a quorum, with the metrics that their devices send. None for a zone-limited caller, who cannot
 * change a quorum and must not learn of other zones' rules.
 *
 * @param given rules that are applied together with the quorum; they replace stored ones
 */
export async function loadQuorumTriggerRules(
  database: Pool,
  { triggers }: QuorumRule,
  given: readonly Rule[],
  actorZones: ZoneScope,
): Promise<readonly TriggerRuleWithMetrics[]> {
  if (actorZones !== null) return [];
  const { rows } = await database.query<{ definition: unknown }>(`${SELECT_RULES_SQL} WHERE id = ANY($1)`, [triggers]);
  const candidates = [...given, ...parseRuleRows(rows)];
  const sources: TriggerRuleWithMetrics[] = [];
  for (const id of new Set(triggers)) {
    const rule = candidates.find((candidate) => candidate.id === id);
    if (rule !== undefined) sources.push({ rule, inScope: await readMetricsInScope(database, rule, actorZones) });
  }
  return sources;
}
