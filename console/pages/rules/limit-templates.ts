import type { RuleTemplate } from '../../../contracts/api/zones-and-rules.ts';

/** Templates as an account with these zones may save them. A quorum has no scope, so it needs all zones. */
export function limitTemplates(
  templates: readonly RuleTemplate[],
  zones: readonly string[] | undefined,
): readonly RuleTemplate[] {
  if (zones === undefined) return templates;
  const limit = (rule: RuleTemplate['rules'][number]) => ({
    ...rule,
    // Rule ids are global, and those of other zones are hidden.
    id: `${String(rule['id'])}-${zones[0]?.slice(0, 24)}`,
    scope: Object.assign({}, rule['scope'], { zones }),
    ...('zone' in rule && { zone: zones[0] }),
  });
  return templates
    .filter(({ rules }) => zones.length > 0 && rules.every(({ kind }) => kind !== 'quorum'))
    .map((template) => ({ ...template, rules: template.rules.map(limit) }));
}
