import { Fragment } from 'preact';
import { useState } from 'preact/hooks';
import { isPlainSender, type AdoptedSensor, type DiscoveredSensor } from '../../../contracts/api/gateways.ts';
import { Dialog } from '../../components/dialog.tsx';
import { SelectField, TextField } from '../../components/form.tsx';
import { SiteField } from '../../components/site-field.tsx';
import { degreesOf, getFormText } from '../../format/form-data.ts';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { texts } from '../../i18n/texts.ts';
import { formatValue } from './gateway-status.tsx';

export interface SensorRow {
  readonly sensor: string;
  readonly name: string;
  /** Undefined for an adopted sensor that the gateway does not list at the moment. */
  readonly heard: DiscoveredSensor | undefined;
  readonly adoption: AdoptedSensor | undefined;
}

export interface AdoptSettings {
  readonly name?: string;
  readonly site?: string;
  readonly resume?: boolean;
  readonly fields?: Readonly<Record<string, readonly [metric: string, unit: string | null]>>;
}

interface AdoptDialogProps {
  readonly row: SensorRow;
  readonly onSubmit: (settings: AdoptSettings) => Promise<void>;
  readonly onClose: () => void;
}

const COMMON_METRICS = [
  'temperature',
  'humidity',
  'pressure',
  'battery',
  'battery_voltage',
  'door',
  'smoke',
  'water_leak',
  'co2',
];
const COMMON_UNITS = ['Cel', '%RH', '%', 'V', 'mV', 'Pa', 'hPa', 'm', 'mm', 'lx', 'ppm', 'W'];

export function AdoptDialog({ row: { sensor, name, heard, adoption }, onSubmit, onClose }: AdoptDialogProps) {
  const t = gatewayTexts.value;
  const resumes = adoption === undefined ? (heard?.resumes ?? undefined) : undefined;
  const isNew = adoption === undefined && resumes === undefined;
  const [site, setSite] = useState('');
  const mapped = new Map(Object.entries(adoption?.fields ?? {}));
  const canRename = heard?.suggested_names !== undefined;
  // The raw fields of such a sensor have a colon, which a metric name cannot.
  const isRename = (field: string): boolean => canRename && !field.includes(':');
  const mappingHint = isPlainSender(heard) ? t.plainHint : t.mappingHint;
  const suggested = new Map(Object.entries(heard?.suggested_names ?? {}));
  const samples = new Map([
    ...(canRename ? heard.values : []).map(
      ({ metric, value, unit }) => [metric, formatValue(value, unit, metric)] as const,
    ),
    ...(heard?.fields ?? []).map(({ field, value }) => [field, formatValue(value)] as const),
  ]);
  // A resumed device keeps its model and mapping.
  const fields = resumes === undefined ? [...new Set([...mapped.keys(), ...suggested.keys(), ...samples.keys()])] : [];
  const submit = async (form: FormData): Promise<void> => {
    const text = (field: string): string => getFormText(form, field).trim();
    const mapping = fields.flatMap((field, index) =>
      text(`metric-${index}`) === ''
        ? []
        : [[field, [text(`metric-${index}`), text(`unit-${index}`) || null]] as const],
    );
    await onSubmit({
      ...(resumes === undefined ? { name: text('name') } : { device: resumes, resume: true }),
      ...(isNew && text('device') !== '' && { device: text('device') }),
      ...(text('site') !== '' && { site: text('site') }),
      ...(text('model') !== '' && { model: text('model') }),
      ...(text('lat') + text('lon') !== '' && { lat: degreesOf(text('lat')), lon: degreesOf(text('lon')) }),
      ...(fields.length > 0 && { fields: Object.fromEntries(mapping) }),
    });
  };
  if (resumes !== undefined)
    return (
      <Dialog
        title={t.resumeTitle(name)}
        hint={t.resumeHint(resumes)}
        submitLabel={t.resume}
        onSubmit={submit}
        onClose={onClose}
      />
    );
  return (
    <Dialog
      title={isNew ? t.adoptTitle(name) : t.editTitle(name)}
      submitLabel={isNew ? t.adopt : t.save}
      onSubmit={submit}
      onClose={onClose}
    >
      <TextField
        label={t.deviceName}
        name="name"
        maxLength={100}
        defaultValue={(isNew ? heard?.name : adoption?.name) ?? ''}
      />
      {isNew && (
        <TextField
          label={t.deviceId}
          name="device"
          required={!heard?.station}
          maxLength={128}
          defaultValue={heard?.station ? '' : sensor}
          placeholder={sensor}
        />
      )}
      {isNew && <SiteField value={site} onChange={setSite} />}
      {heard?.models !== undefined && (
        <SelectField
          label={t.model}
          name="model"
          required
          defaultValue={adoption?.model ?? ''}
          options={[['', t.chooseModel], ...heard.models.map((model) => [model, model] as const)]}
        />
      )}
      {fields.length > 0 && (
        <>
          <p class="small">
            {[fields.some(isRename) && t.renameHint, !fields.every(isRename) && mappingHint].filter(Boolean).join(' ')}
          </p>
          <div class="mapping">
            {fields.map((field, index) => (
              <Fragment key={field}>
                <span>
                  {field} <span class="soft">{samples.get(field)}</span>
                </span>
                <input
                  class="input"
                  name={`metric-${index}`}
                  list="gateway-metrics"
                  aria-label={t.metricOf(field)}
                  placeholder={isRename(field) ? field : t.metric}
                  defaultValue={(isNew ? suggested.get(field) : mapped.get(field)?.[0]) ?? ''}
                />
                {isRename(field) ? (
                  <span />
                ) : (
                  <input
                    class="input"
                    name={`unit-${index}`}
                    list="gateway-units"
                    aria-label={t.unitOf(field)}
                    placeholder={t.unit}
                    defaultValue={mapped.get(field)?.[1] ?? ''}
                  />
                )}
              </Fragment>
            ))}
          </div>
          <Suggestions id="gateway-metrics" values={COMMON_METRICS} />
          <Suggestions id="gateway-units" values={COMMON_UNITS} />
        </>
      )}
      {isNew && !heard?.station && (
        <>
          <div class="position">
            <TextField label={t.latitude} name="lat" />
            <TextField label={t.longitude} name="lon" />
          </div>
          <p class="small">{heard?.models === undefined ? t.positionHint : texts.value.lifeCycle.needsPosition}</p>
        </>
      )}
    </Dialog>
  );
}

function Suggestions({ id, values }: { readonly id: string; readonly values: readonly string[] }) {
  return (
    <datalist id={id}>
      {values.map((value) => (
        <option key={value} value={value} />
      ))}
    </datalist>
  );
}
