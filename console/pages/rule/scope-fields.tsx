import type { DeviceScopeSummary } from '../../../contracts/api/device-scope.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { WatchedDevices } from '../../../contracts/api/rule-sets.ts';
import { useApi } from '../../api/use-api.ts';
import { CaseWarnings } from '../../components/case-warnings.tsx';
import { DevicePicker, TagPicker, type DeviceScope } from '../../components/fleet-pickers.tsx';
import { Icon } from '../../components/icon.tsx';
import { Picker } from '../../components/picker.tsx';
import { useZones } from '../../components/use-zones.ts';
import { ZonePicker } from '../../components/zone-fields.tsx';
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

interface ScopeFieldsProps {
  readonly form: RuleFormState;
  readonly summary: DeviceScopeSummary | undefined;
  /** Undefined for an invalid draft, and for a user who cannot check rules. */
  readonly watched: WatchedDevices | undefined;
}

export function ScopeFields({ form, summary, watched }: ScopeFieldsProps) {
  const t = ruleFormTexts.value;
  const { fields } = texts.value.rule;
  const zones = useZones();
  const reach = summary && describeReach(form.draft, summary, watched);
  return (
    <>
      <TagPicker label={fields.tags} placeholder={t.anyTag} allowsNew {...bindList(form, 'scope/tags')} />
      <CaseWarnings tags={scopeOf(form.draft).tags ?? []} />
      <DevicePicker label={fields.devices} placeholder={t.allDevices} {...bindList(form, 'scope/devices')} />
      <ZonePicker zones={zones} placeholder={zones.words.all} {...bindList(form, 'scope/zones')} />
      <p class={reach?.isWarning ? 'notice warning' : 'notice'} role="status">
        {reach !== undefined && (
          <>
            <Icon name={reach.isWarning ? 'moderate' : 'device'} />
            {reach.text}
          </>
        )}
      </p>
    </>
  );
}

/** Only a check knows which of the devices that send the metric are watched. */
function describeReach(draft: RuleDraft, summary: DeviceScopeSummary, watched: WatchedDevices | undefined) {
  const t = ruleFormTexts.value;
  const isFormula = inputNamesOf(draft).length > 0;
  if (summary.devices === 0) return { text: t.matchesNone, isWarning: true };
  if (draft['kind'] === 'geofence') return { text: t.matches(summary.devices), isWarning: false };
  if (isFormula && summary.sending === 0) return { text: formulaTexts.value.noneSending(), isWarning: true };
  if (isFormula) return { text: formulaTexts.value.matches(summary.sending), isWarning: false };
  if (summary.sending === 0 && !watched?.total) return { text: t.noneSending(summary.devices), isWarning: true };
  if (watched === undefined) return { text: t.sending(summary.sending), isWarning: false };
  const { total, skipped } = watched;
  if (skipped === undefined) return { text: t.matches(total), isWarning: total === 0 };
  return { text: `${t.matches(total)} ${t.skips(skipped.total)}.`, isWarning: true };
}

export function TriggerPicker({ form }: { readonly form: RuleFormState }) {
  const rules = useApi(rulesApi.list, { query: { limit: 1000 } }).data.value?.items;
  const options = rules
    ?.filter(({ definition }) => definition['emits'] === 'trigger')
    .map(({ id, headline }) => ({ value: id, label: headline, detail: id }));
  return <Picker label={texts.value.rule.fields.triggers} options={options} {...bindList(form, 'triggers')} />;
}
