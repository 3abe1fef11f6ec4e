import type { RuleTemplate } from '../../../contracts/api/zones-and-rules.ts';

/**
 * Restricts rule templates to an account's zones. Quorum templates are dropped: a quorum has no scope, so it needs all
 * zones.
 */
export function restrictTemplatesToZones(
  templates: readonly RuleTemplate[],
  zones: readonly string[] | undefined,
): readonly RuleTemplate[] {
  if (zones === undefined) return templates;
  const limit = (rule: RuleTemplate['rules'][number]) => ({
    ...rule,
    // Add a zone suffix: rule ids are global, and those of other zones are hidden from this account.
    id: `${String(rule['id'])}-${zones[0]?.slice(0, 24)}`,
    scope: Object.assign({}, rule['scope'], { zones }),
    ...('zone' in rule && { zone: zones[0] }),
  });
  return templates
    .filter(({ rules }) => zones.length > 0 && rules.every(({ kind }) => kind !== 'quorum'))
    .map((template) => ({ ...template, rules: template.rules.map(limit) }));
}
