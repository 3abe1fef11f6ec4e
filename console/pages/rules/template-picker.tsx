import { useState } from 'preact/hooks';
import {
  ruleTemplatesSchema,
  savedRuleSchema,
  type RuleResource,
  type RuleTemplate,
} from '../../../contracts/api/zones-and-rules.ts';
import { callApi } from '../../api/api.ts';
import { currentUser } from '../../api/session.ts';
import { useApi } from '../../api/use-api.ts';
import { navigate } from '../../app/router.ts';
import { showToast, showErrorToast } from '../../app/toast.tsx';
import { AsyncContent } from '../../components/async-content.tsx';
import { texts } from '../../i18n/texts.ts';
import { withUniqueRuleIds } from './unique-ids.ts';
import { restrictTemplatesToZones } from './restrict-templates.ts';

/** A trigger rule raises no alerts itself; quorum rules count its triggers. */
const isTriggerRule = ({ emits }: Readonly<Record<string, unknown>>): boolean => emits === 'trigger';

/** Creates rules from a template. Rules that raise alerts start disabled, so that they can be backtested first. */
export function RuleTemplatePicker({ existingRules }: { readonly existingRules: readonly RuleResource[] }) {
  const t = texts.value.rules;
  const templates = useApi(ruleTemplatesSchema, '/v1/rule-templates');
  const [chosen, setChosen] = useState<string | undefined>(undefined);
  const add = async ({ id, rules }: RuleTemplate): Promise<void> => {
    setChosen(id);
    try {
      const added = withUniqueRuleIds(rules, new Set(existingRules.map((rule) => rule.id)));
      for (const rule of added) {
        await callApi(savedRuleSchema, '/v1/rules', {
          method: 'POST',
          body: { ...rule, enabled: isTriggerRule(rule) },
        });
      }
      navigate(`/rules/${String(added.at(-1)?.['id'])}`);
      const others = added.slice(0, -1).filter((rule) => !isTriggerRule(rule));
      if (others.length > 0) showToast(t.alsoAdded(texts.value.and(others.map(({ headline }) => String(headline)))));
    } catch (error) {
      setChosen(undefined);
      showErrorToast(error);
    }
  };
  return (
    <section class="panel" aria-label={t.add}>
      <header>
        <h2>{t.chooseTemplate}</h2>
      </header>
      <AsyncContent from={templates}>
        {({ items }) => (
          <ul class="templates">
            {restrictTemplatesToZones(
              items.filter(({ superseded_by: successor }) => successor === undefined),
              currentUser.value?.zones?.map(({ id }) => id),
            ).map((template) => (
              <li key={template.id}>
                <button class="template" disabled={chosen !== undefined} onClick={() => void add(template)}>
                  <b>{t.templates[template.id]?.[0] ?? template.name}</b>
                  <span>{t.templates[template.id]?.[1] ?? template.about}</span>
                </button>
              </li>
            ))}
          </ul>
        )}
      </AsyncContent>
    </section>
  );
}
