import type { RuleResource, RuleTemplate } from '../../../contracts/api/zones-and-rules.ts';
import { navigate } from '../../app/router.ts';
import { texts } from '../../i18n/texts.ts';
import { isColdRule, monitorsColdStore } from '../../live/cold-store.ts';
import { showsSeismic } from '../../live/overview.ts';

export const NEW_RULE_HASH = '#new=';

interface TemplatePickerProps {
  readonly templates: readonly RuleTemplate[];
  readonly existingRules: readonly RuleResource[];
}

/** The templates for earthquakes and cold stores are folded away, unless the installation has a use for them. */
export function TemplatePicker({ templates, existingRules }: TemplatePickerProps) {
  const t = texts.value.rules;
  const isColdStore = monitorsColdStore.value || existingRules.some(({ definition }) => isColdRule(definition));
  const isOfUse = ({ rules }: RuleTemplate): boolean => {
    if (rules.some(({ kind }) => kind === 'quorum')) return showsSeismic.value;
    return isColdStore || !rules.some(isColdRule);
  };
  const others = templates.filter((template) => !isOfUse(template));
  return (
    <section class="panel" aria-label={t.add}>
      <header>
        <h2>{t.chooseTemplate}</h2>
      </header>
      <TemplateList templates={templates.filter(isOfUse)} />
      {others.length > 0 && (
        <details class="disclosure">
          <summary>{t.moreTemplates}</summary>
          <TemplateList templates={others} />
        </details>
      )}
    </section>
  );
}

function TemplateList({ templates }: Pick<TemplatePickerProps, 'templates'>) {
  const t = texts.value.rules;
  return (
    <ul class="templates">
      {templates.map(({ id, name, about }) => (
        <li key={id}>
          <button class="template" onClick={() => navigate(`/rules${NEW_RULE_HASH}${id}`)}>
            <b>{t.templates[id]?.[0] ?? name}</b>
            <span>{t.templates[id]?.[1] ?? about}</span>
          </button>
        </li>
      ))}
    </ul>
  );
}
