import type { Actor } from '../../actor.ts';
import type { DatabaseStore } from '../../stores.ts';
import { isRuleSeenBy, type RuleDefinition } from './stored-rule.ts';
import { WHOLE_RULES } from './whole-rules.ts';

/** In the words of the wire. */
export interface ListedRule {
  readonly rule: string;
  readonly version: number;
  readonly kind: string;
  readonly enabled: boolean;
  readonly applied_at: string;
  readonly definition: RuleDefinition;
}

/** The newest version of each. */
export async function listRules({ database }: DatabaseStore, actor: Actor): Promise<readonly ListedRule[]> {
  const { rows } = await database.query<ListedRule>(
    `SELECT id AS rule, version, kind, enabled, definition,
            to_char(created_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') AS applied_at
     FROM (SELECT DISTINCT ON (id) * FROM ${WHOLE_RULES} ORDER BY id, version DESC) r WHERE ${isRuleSeenBy('$1')} ORDER BY id`,
    [actor.zones],
  );
  return rows;
}
