import { RULE_EXTENSION_FIELDS } from '../../../contracts/redis/rule-extensions.ts';

/**
 * SQL expression that merges a rule definition with the extension fields that this release knows. Both arguments are
 * SQL.
 */
export const ruleWithExtensionsSql = (definition: string, extensions: string): string => `(${definition} || (
  SELECT coalesce(jsonb_object_agg(key, value), '{}') FROM jsonb_each(${extensions})
  WHERE key = ANY('{${RULE_EXTENSION_FIELDS.join(',')}}')))`;

/** SQL for all versions of the rules, each whole, as the view `current_rules` has the newest. */
export const RULES_WITH_EXTENSIONS_SQL = `(
  SELECT id, version, kind, enabled, created_at, definition AS stored_definition,
    ${ruleWithExtensionsSql('definition', 'extensions')} AS definition FROM rules) rules`;

/** SQL for the rule that raised the alert `a`, given the version `r` of `rules` that its evidence names, which may be deleted. */
export const ALERT_RULE_SQL = ruleWithExtensionsSql(
  'coalesce(a.rule, r.definition)',
  'coalesce(a.rule_extensions, CASE WHEN a.rule IS NULL OR a.rule = r.definition THEN r.extensions END)',
);
