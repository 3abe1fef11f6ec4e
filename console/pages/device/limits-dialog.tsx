import { useState } from 'preact/hooks';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { sideOfBand, type AllowedBand } from '../../../core/detection/rules/allowed-band.ts';
import { TEMPERATURE_RANGES } from '../../../core/detection/rules/rule-templates.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { converterBetween } from '../../../core/telemetry/unit-conversion.ts';
import { ApiError } from '../../api/api-error.ts';
import { callApi } from '../../api/api.ts';
import { useApi } from '../../api/use-api.ts';
import { useResource } from '../../api/use-resource.ts';
import { describeError, showToast } from '../../app/toast.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { Checkbox, SelectField, TextField } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { formatReading } from '../../format/measures.ts';
import { limitTexts } from '../../i18n/limits.ts';
import { TEMPLATE_HEADLINES_ES } from '../../i18n/rule-form/es.ts';
import { language, texts, userLocale } from '../../i18n/texts.ts';
import { formatRange } from '../rule/describe-rule.ts';
import { parseFieldText } from '../rule/fields.ts';
import '../devices/device-forms.css';

export interface Probe {
  readonly metric: string;
  readonly unit: string | null;
  readonly value: unknown;
}

/** A number without a unit counts by its name. A device's own temperature does not. */
export const isThermometer = ({ metric, unit, value }: Probe): boolean =>
  typeof value === 'number' &&
  metric !== 'device_temperature' &&
  (unit === null ? /temp/i.test(metric) : converterBetween(unit, 'Cel') !== undefined);

interface Props {
  readonly device: string;
  readonly name: string;
  readonly probe: Probe;
  /** The present limits, in the probe's unit; undefined for a sensor that was just adopted. */
  readonly band?: AllowedBand | null | undefined;
  /** Whether the present limits alert without a delay. */
  readonly wasAtOnce?: boolean | undefined;
  readonly onClose: () => void;
}

const PRESETS = ['fridge', 'freezer'] as const;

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
      {isOpen && isLoaded && (
        <LimitsDialog {...props} band={present?.band} wasAtOnce={present?.at_once} onClose={close} />
      )}
    </>
  );
}

/** Chooses a probe's temperature range, and shows beforehand which rules that changes. */
export function LimitsDialog({ device, name, probe, band, wasAtOnce = false, onClose }: Props) {
  const t = limitTexts.value;
  const { fields } = texts.value.rule;
  const toCelsius = (value: number): number =>
    Number((converterBetween(probe.unit ?? 'Cel', 'Cel')?.convert(value) ?? value).toFixed(6));
  const celsius = toCelsius(Number(probe.value));
  const [[low, high], setTyped] = useState(() =>
    [band?.min, band?.max].map((end) => (typeof end === 'number' ? String(toCelsius(end)) : '')),
  );
  const [min, max] = [low, high].map((text = '') => parseFieldText('number', text));
  const typed = typeof min === 'number' && typeof max === 'number' && min < max ? { min, max } : undefined;
  const [choice, setChoice] = useState<string>(() => {
    if (typed === undefined) return celsius < -5 ? 'freezer' : 'fridge';
    return PRESETS.find((id) => TEMPERATURE_RANGES[id].min === min && TEMPERATURE_RANGES[id].max === max) ?? 'other';
  });
  const [isAtOnce, setAtOnce] = useState(wasAtOnce);
  const preset = PRESETS.find((id) => id === choice);
  const range = choice === 'none' ? null : preset === undefined ? typed : TEMPERATURE_RANGES[preset];
  const headline = language.value === 'es' ? TEMPLATE_HEADLINES_ES['temperature-range'] : undefined;
  const request = {
    params: { id: devicePathParam(device) },
    body: { metric: probe.metric, range: range ?? null, at_once: isAtOnce, headline },
  };
  const key = range === undefined ? undefined : JSON.stringify(request);
  const checked = useResource(key, async (signal) => ({
    key,
    ...(await callApi(rulesApi.checkLimits, { ...request, query: { language: language.value }, signal })),
  }));
  const check = checked.data.value?.key === key ? checked.data.value : undefined;
  const error = checked.error.value;
  const warnings = [
    ...(error === undefined
      ? []
      : [error instanceof ApiError && error.status === 403 ? t.otherZones : describeError(error)]),
    ...(range && sideOfBand(celsius, range) ? [t.outside] : []),
    ...(check?.warnings ?? []),
    ...(range && check?.detects_silence === false && band === undefined ? [t.noSilenceRule] : []),
  ];
  const save = async (): Promise<void> => {
    await callApi(rulesApi.setLimits, request);
    showToast(t.saved);
  };
  return (
    <Dialog
      title={t.title(name)}
      hint={`${t.now(formatReading(celsius, 'Cel', userLocale.value.locale))} (${probe.metric})`}
      submitLabel={texts.value.device.save}
      {...(band === undefined && { cancelLabel: t.notNow })}
      isSubmitDisabled={check === undefined && (error === undefined || range === undefined)}
      onSubmit={save}
      onClose={onClose}
    >
      <SelectField
        label={t.limits}
        value={choice}
        onValueChange={setChoice}
        options={[
          ...PRESETS.map((id) => [id, `${t.choices[id]}, ${formatRange(TEMPERATURE_RANGES[id], 'Cel')}`] as const),
          ['other', t.choices.other],
          ['none', t.choices.none],
        ]}
      />
      {choice === 'other' && (
        <div class="field-pair">
          <TextField
            label={`${fields.lowerLimit} (°C)`}
            value={low}
            onValueChange={(text) => setTyped([text, high ?? ''])}
          />
          <TextField
            label={`${fields.upperLimit} (°C)`}
            value={high}
            onValueChange={(text) => setTyped([low ?? '', text])}
          />
        </div>
      )}
      {range !== null && <Checkbox label={t.atOnce} checked={isAtOnce} onToggle={setAtOnce} />}
      <div class="field" role="status">
        {warnings.map((warning) => (
          <p key={warning} class="flagged">
            <Icon name="moderate" /> {warning}
          </p>
        ))}
        {range === undefined && <small>{t.invalid}</small>}
        {check?.changes.length === 0 && <small>{t.unchanged}</small>}
        {check?.changes.map(({ rule, headline: title, change }) => (
          <small key={rule}>{t.changes[change](`“${title}” (${rule})`, isAtOnce)}</small>
        ))}
      </div>
    </Dialog>
  );
}
