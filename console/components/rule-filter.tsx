import { rulesApi } from '../../contracts/api/endpoints/rules.ts';
import { distinctRuleTitles } from '../../core/detection/rules/rule-titles.ts';
import { useApi } from '../api/use-api.ts';
import { updateQueryParams } from '../app/router.ts';
import { texts } from '../i18n/texts.ts';
import { Select } from './form.tsx';
import { ruleTitleOf } from './rule-title.ts';

export function RuleFilter({ rule }: { readonly rule: string | undefined }) {
  const t = texts.value.alerts;
  const rules = useApi(rulesApi.list, { query: { limit: 1000 } });
  // Trigger rules raise no alerts of their own.
  const items = rules.data.value?.items.filter(({ definition }) => definition['emits'] !== 'trigger') ?? [];
  if (items.length < 2 && rule === undefined) return null;
  const titled = items.map(({ id, headline }) => ({ id, headline: ruleTitleOf(headline) }));
  return (
    <Select
      aria-label={t.rule}
      value={rule ?? ''}
      options={[['', t.allRules], ...distinctRuleTitles(titled)]}
      onValueChange={(value) => updateQueryParams({ rule: value, pages: undefined })}
    />
  );
}
