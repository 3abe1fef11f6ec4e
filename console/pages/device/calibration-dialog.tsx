import { useState } from 'preact/hooks';
import type { Device } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { addOffset, isLargeOffset, MAX_READING_AGE_MS, offsetAt } from '../../../core/records/calibration.ts';
import { displayIn } from '../../../core/telemetry/value-unit.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { useApi } from '../../api/use-api.ts';
import { Dialog } from '../../components/dialog.tsx';
import { SelectField, TextField } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { titleOf } from '../../components/metric/metric-actions.ts';
import { getFormText } from '../../format/form-data.ts';
import { formatDisplayValue, formatOffset, unitSymbol } from '../../format/measures.ts';
import { formatDateTime } from '../../format/times.ts';
import { calibrationTexts } from '../../i18n/calibration.ts';
import { chartTexts } from '../../i18n/charts.ts';
import { texts, userLocale } from '../../i18n/texts.ts';

interface CalibrationDialogProps {
  readonly id: string;
  readonly probes: Device['metrics'];
  readonly onSaved: () => void;
  readonly onClose: () => void;
}

export function CalibrationDialog({ id, probes, onSaved, onClose }: CalibrationDialogProps) {
  const t = calibrationTexts.value;
  const [metric, setMetric] = useState((probes.find(({ unit }) => unit === 'Cel') ?? probes[0])?.name ?? '');
  const [date, setDate] = useState('');
  const [typed, setTyped] = useState<Partial<Record<'reference' | 'reading' | 'offset', string | undefined>>>({});
  const { unit = null, display_unit: displayUnit, value, at } = probes.find(({ name }) => name === metric) ?? {};
  const params = { id };
  const own = useApi(devicesApi.listCalibrations, { params })
    .current()
    ?.items.filter((each) => each.metric === metric);
  const replaced = own?.find((each) => each.ended_at === null);
  const band = useApi(rulesApi.listLimits, { params })
    .current()
    ?.items.find((each) => each.metric === metric)?.band;
  const display = displayIn(unit, displayUnit);
  const atMs = Date.parse(at ?? '');
  // The page's values are corrected.
  const latest = display.convert(addOffset(Number(value), -offsetAt(own ?? [], atMs)));
  const reading = typed.reading ?? (own && now.value - atMs < MAX_READING_AGE_MS ? `${latest}` : '');
  const offset = typed.offset ?? (typed.reference && reading ? `${addOffset(+typed.reference, -Number(reading))}` : '');
  const stored = Number(offset) / display.scale(1);
  const { locale } = userLocale.value;
  const show = (shown: number): string => formatDisplayValue(shown, display.unit, locale);
  const field = (name: keyof typeof typed, text = '', hint = '') => (
    <TextField
      label={display.unit ? `${t[name]} (${unitSymbol(display.unit)})` : t[name]}
      hint={hint}
      type="number"
      step="any"
      value={text}
      required={name === 'offset'}
      onValueChange={(input) =>
        setTyped(
          name === 'offset'
            ? { offset: input }
            : { reference: typed.reference, reading: own && reading, [name]: input },
        )
      }
    />
  );
  const today = new Date(Date.now() - new Date().getTimezoneOffset() * 60_000).toISOString().slice(0, 10);
  const submit = async (form: FormData): Promise<void> => {
    const [certificate, due] = [getFormText(form, 'certificate'), getFormText(form, 'due')];
    const body = { metric, offset: stored, certificate, calibrated_on: date, due_on: due };
    await callApi(devicesApi.calibrate, { params, body });
    onSaved();
  };
  return (
    <Dialog title={t.record} hint={t.hint} submitLabel={texts.value.device.save} onSubmit={submit} onClose={onClose}>
      <SelectField
        label={chartTexts.value.metric}
        value={metric}
        options={probes.map(({ name, label }) => [name, titleOf(name, label)])}
        onValueChange={(name) => {
          setMetric(name);
          setTyped({});
        }}
      />
      {field('reference', typed.reference)}
      {field('reading', reading, t.latest(show(latest), formatDateTime(atMs, userLocale.value, now.value)))}
      {field('offset', offset, t.offsetHint)}
      <p role="status">
        {replaced &&
          t.replaces(formatOffset(display.scale(replaced.offset), display.unit, locale), replaced.certificate)}
        {offset && t.willRead(show(latest + Number(offset)))}
      </p>
      {isLargeOffset(stored, unit, band ?? { min: null, max: null }) && (
        <p class="flagged" role="alert">
          <Icon name="moderate" /> {t.largeOffset}
        </p>
      )}
      <TextField label={t.certificate} name="certificate" maxLength={100} required />
      <TextField label={t.calibratedOn} type="date" max={today} onValueChange={setDate} required />
      <TextField label={t.dueOn} name="due" type="date" min={date} required />
    </Dialog>
  );
}
