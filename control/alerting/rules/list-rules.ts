import type { Actor } from '../../actor.ts';
import type { DatabaseStore } from '../../stores.ts';
import { ruleVisibleSql, type RuleDefinition } from './stored-rule.ts';
import { RULES_WITH_EXTENSIONS } from './rule-extensions.ts';

/** A rule as the CLI prints it, so the field names are public. */
export interface ListedRule {
  readonly rule: string;
  readonly version: number;
  readonly kind: string;
  readonly enabled: boolean;
  readonly applied_at: string;
  readonly definition: RuleDefinition;
}

/** Lists the latest version of each rule that is visible to the actor. */
export async function listRules({ database }: DatabaseStore, actor: Actor): Promise<readonly ListedRule[]> {
  const { rows } = await database.query<ListedRule>(
    `SELECT id AS rule, version, kind, enabled, definition,
            to_char(created_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') AS applied_at
     FROM (SELECT DISTINCT ON (id) * FROM ${RULES_WITH_EXTENSIONS} ORDER BY id, version DESC) r WHERE ${ruleVisibleSql('$1')} ORDER BY id`,
    [actor.zones],
  );
  return rows;
}
