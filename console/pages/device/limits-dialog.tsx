import { useState } from 'preact/hooks';
import type { NamedRef } from '../../../contracts/api/common.ts';
import type { DeviceLimits } from '../../../contracts/api/device-limits.ts';
import { limitsApi, rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import { TEMPERATURE_RANGES } from '../../../core/detection/rules/rule-templates.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { ApiError } from '../../api/api-error.ts';
import { callApi } from '../../api/api.ts';
import { currentUser } from '../../api/session.ts';
import { useApi } from '../../api/use-api.ts';
import { useResource } from '../../api/use-resource.ts';
import { describeError, showToast } from '../../app/toast.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { SelectField, TextField, type SelectOption } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { formatBoolean } from '../../format/booleans.ts';
import { formatDurationText } from '../../format/duration-text.ts';
import { withUnit } from '../../format/measures.ts';
import { limitTexts } from '../../i18n/limits.ts';
import { language, texts } from '../../i18n/texts.ts';
import { formatValue } from '../gateways/gateway-status.tsx';
import { formatRange } from '../rule/describe-rule.ts';
import { conditionOf, convertTo, initialForm, isTemperature, PRESETS, withChoice, type Probe } from './limit-form.ts';
import '../devices/device-forms.css';

interface Props {
  readonly device: string;
  readonly name: string;
  readonly probe: Probe;
  readonly site?: NamedRef | undefined;
  /** Undefined for a value that is not stored yet. */
  readonly present?: DeviceLimits['items'][number] | undefined;
  readonly onClose: () => void;
}

/** The nearest first. */
const LEVELS = ['device', 'site', 'all'];

/** Opens `LimitsDialog` with the probe's present limits. */
export function SetLimitsButton(props: Pick<Props, 'device' | 'name' | 'probe'>) {
  const [isOpen, setOpen] = useState(false);
  const limits = useApi(rulesApi.listLimits, { params: { id: devicePathParam(props.device) } });
  // The dialog reads the present limits only when it opens.
  const isLoaded = limits.data.value !== undefined || limits.error.value !== undefined;
  const present = limits.data.value?.items.find(({ metric }) => metric === props.probe.metric);
  const close = (): void => {
    setOpen(false);
    limits.reload();
  };
  return (
    <>
      <button type="button" class="btn" onClick={() => setOpen(true)}>
        {limitTexts.value.set}
      </button>
      {isOpen && isLoaded && <LimitsDialog {...props} present={present} onClose={close} />}
    </>
  );
}

function choicesFor(probe: Probe): readonly SelectOption[] {
  const { choices } = limitTexts.value;
  const none = ['none', choices.none] as const;
  if (typeof probe.value === 'boolean') {
    const alertWhen = (isOn: boolean): string => choices.state(formatBoolean(isOn, probe.metric, texts.value));
    return [['on', alertWhen(true)], ['off', alertWhen(false)], none];
  }
  const presets = (isTemperature(probe) ? PRESETS : []).map(
    (id) => [id, `${choices[id]}, ${formatRange(TEMPERATURE_RANGES[id], 'Cel')}`] as const,
  );
  return [['numbers', choices.numbers], ...presets, none];
}

/** Sets the limit on one value for a device, its site or all devices, and shows beforehand what that replaces. */
export function LimitsDialog({ device, name, probe, site, present, onClose }: Props) {
  const t = limitTexts.value;
  const { fields } = texts.value.rule;
  const [form, setForm] = useState(() => initialForm(probe, present));
  const [level, setLevel] = useState('device');
  const condition = conditionOf(form);
  const siteId = level === 'site' ? site?.id : undefined;
  const target = level === 'device' ? { device, override_rules: true } : { site: siteId };
  const levels: readonly SelectOption[] = [
    ['device', t.targets.device],
    ...(site ? [['site', t.targets.site(site.name)] as const] : []),
    ...(currentUser.value?.zones ? [] : [['all', t.targets.all] as const]),
  ];
  const request = {
    query: { language: language.value },
    body: { metric: probe.metric, ...target, ...condition },
  };
  const key = condition && JSON.stringify(request);
  const checked = useResource(key, async (signal) => ({
    key,
    ...(await callApi(limitsApi.check, { ...request, signal })),
  }));
  const check = key !== undefined && checked.data.value?.key === key ? checked.data.value : undefined;
  const error = condition && checked.error.value;
  const band = { min: condition?.below ?? null, max: condition?.above ?? null };
  const isOutside =
    typeof probe.value === 'boolean'
      ? condition?.state === (probe.value ? 'on' : 'off')
      : sideOfBand(convertTo(form.unit, probe.unit, Number(probe.value)), band) !== undefined;
  const isApplied = LEVELS.indexOf(level) <= LEVELS.indexOf(present?.limit?.limit_for ?? 'all');
  const isForbidden = error instanceof ApiError && error.status === 403;
  const describeFailure = (): string => (isForbidden ? t.otherZones : describeError(error));
  const warnings = [
    ...(error === undefined ? [] : [describeFailure()]),
    ...(isOutside && isApplied ? [t.outside] : []),
    ...(isApplied ? [] : [t.keepsNearer]),
    ...(check?.warnings ?? []),
    ...(present === undefined && check?.detects_silence === false && !check.limit.exempt ? [t.noSilenceRule] : []),
  ];
  const save = async (): Promise<void> => {
    await callApi(limitsApi.set, request);
    showToast(t.saved);
  };
  const own = present?.limit?.limit_for === 'device' ? present.limit : undefined;
  const remove = async (id: string): Promise<void> => {
    await callApi(rulesApi.delete, { params: { id } });
    showToast(t.removed);
  };
  const labelOf = (label: string): string =>
    form.unit === null ? label : `${label} (${withUnit('', form.unit).trim()})`;
  const setBound = (bound: 'low' | 'high') => (text: string) => setForm({ ...form, choice: 'numbers', [bound]: text });
  return (
    <Dialog
      title={t.title(name)}
      hint={`${t.now(formatValue(probe.value, probe.unit, probe.metric))} (${probe.label ?? probe.metric})`}
      submitLabel={texts.value.device.save}
      {...(present === undefined && { cancelLabel: t.notNow })}
      secondaryAction={own && !own.shared ? { text: t.remove, onSubmit: () => remove(own.rule) } : undefined}
      isSubmitDisabled={check === undefined && error === undefined}
      onSubmit={save}
      onClose={onClose}
    >
      <SelectField
        label={t.limits}
        value={form.choice}
        onValueChange={(choice) => setForm(withChoice(form, choice))}
        options={choicesFor(probe)}
      />
      {form.choice !== 'none' && typeof probe.value !== 'boolean' && (
        <div class="field-pair">
          <TextField label={labelOf(fields.lowerLimit)} value={form.low} onValueChange={setBound('low')} />
          <TextField label={labelOf(fields.upperLimit)} value={form.high} onValueChange={setBound('high')} />
        </div>
      )}
      {form.choice !== 'none' && (
        <TextField
          label={t.delay}
          hint={t.delayHint}
          value={form.delay}
          placeholder={check && formatDurationText(check.limit.duration_s)}
          onValueChange={(delay) => setForm({ ...form, delay })}
        />
      )}
      {levels.length > 1 && <SelectField label={t.appliesTo} value={level} onValueChange={setLevel} options={levels} />}
      <div class="field" role="status">
        {warnings.map((warning) => (
          <p key={warning} class="flagged">
            <Icon name="moderate" /> {warning}
          </p>
        ))}
        {condition === undefined && <small>{typeof probe.value === 'boolean' ? t.invalidDelay : t.invalid}</small>}
        {check?.replaces.map(({ rule, headline }) => (
          <small key={rule}>{(level === 'site' ? t.replacesAtSite : t.replaces)(headline)}</small>
        ))}
      </div>
    </Dialog>
  );
}
