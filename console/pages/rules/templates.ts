import type { RuleTemplate } from '../../../contracts/api/zones-and-rules.ts';
import { currentUser } from '../../api/session.ts';
import { texts } from '../../i18n/texts.ts';
import { withZoneSuffix } from './unique-ids.ts';

/** The API's templates that repeat a limit. The picker says where limits are set instead. */
export const LIMIT_TEMPLATES: ReadonlySet<string> = new Set([
  'value',
  'water-leak',
  'door',
  'battery',
  'offline',
  'silence',
]);

/** The templates that supply the initial values of a rule that is written from scratch. */
const BASE_TEMPLATES = [
  ['threshold', 'value'],
  ['absence', 'silence'],
] as const;

export const findOwnRuleTemplate = (templates: readonly RuleTemplate[], id: string): RuleTemplate | undefined => {
  const [kind, baseId] = BASE_TEMPLATES.find(([each]) => each === id) ?? [];
  const base = templates.find((template) => template.id === baseId);
  return kind && base && { ...base, id: kind, name: texts.value.rules.ownRules[kind] };
};

/** Restricts the templates to the account's zones. A quorum has no scope, so it needs all zones. */
export function usableTemplates(templates: readonly RuleTemplate[]): readonly RuleTemplate[] {
  const current = templates.filter(({ superseded_by: successor }) => successor === undefined);
  const zones = currentUser.value?.zones?.map(({ id }) => id);
  if (zones === undefined) return current;
  const restrict = ({ limit_for: _forAllDevices, ...rule }: RuleTemplate['rules'][number]) => ({
    ...rule,
    id: withZoneSuffix(String(rule['id']), zones[0]),
    scope: Object.assign({}, rule['scope'], { zones }),
  });
  return current
    .filter(({ rules }) => zones.length > 0 && rules.every(({ kind }) => kind !== 'quorum'))
    .map((template) => ({ ...template, rules: template.rules.map(restrict) }));
}
