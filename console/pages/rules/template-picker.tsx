import type { RuleResource, RuleTemplate } from '../../../contracts/api/zones-and-rules.ts';
import { navigate } from '../../app/router.ts';
import { Panel } from '../../components/layout.tsx';
import { limitTexts } from '../../i18n/limits.ts';
import { texts } from '../../i18n/texts.ts';
import { isColdRule, monitorsColdStore } from '../../live/cold-store.ts';
import { showsSeismic } from '../../live/overview.ts';
import { templatePath } from './addresses.ts';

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
    <Panel title={t.chooseTemplate}>
      <div class="limit-advice">
        <p>
          <b>{t.limitQuestion}</b> {t.limitAdvice} <a href="/">{t.chooseValue}</a> ·{' '}
          <a href={templatePath('offline')}>{limitTexts.value.addSilenceRule}</a>
        </p>
        <p class="soft">
          {t.beyondLimits} <a href={templatePath('threshold')}>{t.ownRules.threshold}</a> ·{' '}
          <a href={templatePath('absence')}>{t.ownRules.absence}</a>
        </p>
      </div>
      <TemplateList templates={templates.filter(isOfUse)} />
      {others.length > 0 && (
        <details class="disclosure">
          <summary>{t.moreTemplates}</summary>
          <TemplateList templates={others} />
        </details>
      )}
    </Panel>
  );
}

function TemplateList({ templates }: Pick<TemplatePickerProps, 'templates'>) {
  const t = texts.value.rules;
  return (
    <ul class="templates">
      {templates.map(({ id, name, about }) => (
        <li key={id}>
          <button class="template" onClick={() => navigate(templatePath(id))}>
            <b>{t.templates[id]?.[0] ?? name}</b>
            <span>{t.templates[id]?.[1] ?? about}</span>
          </button>
        </li>
      ))}
    </ul>
  );
}
