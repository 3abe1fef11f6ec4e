import type { DeviceScopeSummary } from '../../../contracts/api/device-scope.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { zonesApi } from '../../../contracts/api/endpoints/zones.ts';
import { useApi } from '../../api/use-api.ts';
import { CaseWarnings } from '../../components/case-warnings.tsx';
import { DevicePicker, TagPicker, type DeviceScope } from '../../components/fleet-pickers.tsx';
import { Icon } from '../../components/icon.tsx';
import { Picker } from '../../components/picker.tsx';
import { formulaTexts } from '../../i18n/formula.ts';
import { ruleFormTexts } from '../../i18n/rule-form/texts.ts';
import { texts } from '../../i18n/texts.ts';
import { getAtPath, withValueAtPath, type RuleDraft } from './definition.ts';
import { isOfflineDraft, namesOf } from './fields.ts';
import type { RuleFormState } from './form-row.tsx';
import { readMetricsOf, inputNamesOf } from './formula/formula-draft.ts';

export function scopeOf(draft: RuleDraft): DeviceScope {
  const list = (name: string): readonly string[] => namesOf(getAtPath(draft, `scope/${name}`));
  const metrics = draft['kind'] === 'formula' ? readMetricsOf(draft) : list('metrics');
  return {
    devices: list('devices'),
    tags: list('tags'),
    zones: list('zones'),
    metrics: isOfflineDraft(draft) ? undefined : metrics,
  };
}

/** Props that bind a picker to a list in the rule. An empty list is removed, because it would match nothing. */
function bindList({ draft, errorAt, change }: RuleFormState, path: string) {
  return {
    values: namesOf(getAtPath(draft, path)),
    error: errorAt(path),
    onChange: (values: readonly string[]) =>
      change(withValueAtPath(draft, path, values.length === 0 ? undefined : values)),
  };
}

export function ScopeFields({
  form,
  summary,
}: {
  readonly form: RuleFormState;
  readonly summary: DeviceScopeSummary | undefined;
}) {
  const t = ruleFormTexts.value;
  const { fields } = texts.value.rule;
  const zones = useApi(zonesApi.list, { query: { limit: 2000 } }).data.value?.items ?? [];
  const chosenZones = bindList(form, 'scope/zones');
  const { matches, noneSending } = inputNamesOf(form.draft).length > 0 ? formulaTexts.value : t;
  const watched = form.draft['kind'] === 'geofence' ? summary?.devices : summary?.sending;
  return (
    <>
      <TagPicker label={fields.tags} placeholder={t.anyTag} allowsNew {...bindList(form, 'scope/tags')} />
      <CaseWarnings tags={scopeOf(form.draft).tags ?? []} />
      <DevicePicker label={fields.devices} placeholder={t.allDevices} {...bindList(form, 'scope/devices')} />
      {zones.length + chosenZones.values.length > 0 && (
        <Picker
          label={fields.zones}
          placeholder={t.allZones}
          options={zones.map(({ id, name }) => ({ value: id, label: name }))}
          {...chosenZones}
        />
      )}
      <p class={watched === 0 ? 'notice warning' : 'notice'} role="status">
        {summary !== undefined && watched !== undefined && (
          <>
            <Icon name={watched === 0 ? 'moderate' : 'device'} />
            {watched > 0 ? matches(watched) : summary.devices === 0 ? t.matchesNone : noneSending(summary.devices)}
          </>
        )}
      </p>
    </>
  );
}

export function TriggerPicker({ form }: { readonly form: RuleFormState }) {
  const rules = useApi(rulesApi.list, { query: { limit: 1000 } }).data.value?.items;
  const options = rules
    ?.filter(({ definition }) => definition['emits'] === 'trigger')
    .map(({ id, headline }) => ({ value: id, label: headline, detail: id }));
  return <Picker label={texts.value.rule.fields.triggers} options={options} {...bindList(form, 'triggers')} />;
}
