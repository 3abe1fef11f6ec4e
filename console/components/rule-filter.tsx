import { rulesSchema } from '../../contracts/api/zones-and-rules.ts';
import { callApi } from '../api/api.ts';
import { useResource } from '../api/use-resource.ts';
import { setQuery } from '../app/router.ts';
import { texts } from '../i18n/texts.ts';

/** Filters a list by rule, through the `rule` query parameter. */
export function RuleFilter({ rule }: { readonly rule: string | undefined }) {
  const t = texts.value.alerts;
  const rules = useResource('rules', (signal) => callApi(rulesSchema, '/v1/rules?limit=1000', { signal }));
  // Trigger rules raise no alerts of their own.
  const items = rules.data.value?.items.filter(({ definition }) => definition['emits'] !== 'trigger') ?? [];
  if (items.length < 2 && rule === undefined) return null;
  return (
    <select
      class="select"
      aria-label={t.rule}
      value={rule ?? ''}
      onChange={(event) => setQuery({ rule: event.currentTarget.value, pages: undefined })}
    >
      <option value="">{t.allRules}</option>
      {items.map(({ id, headline }) => (
        <option key={id} value={id}>
          {headline}
        </option>
      ))}
    </select>
  );
}
