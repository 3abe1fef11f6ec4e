import { Fragment } from 'preact';
import { useState } from 'preact/hooks';
import { isPlainSender, type DiscoveredSensor } from '../../../contracts/api/gateways.ts';
import type { FieldMapping } from '../../../contracts/protocol/gateway.ts';
import { KEEP_AS_TEXT } from '../../../core/telemetry/state-texts.ts';
import { Dialog } from '../../components/dialog.tsx';
import { Checkbox, SelectField, TextField } from '../../components/form.tsx';
import { SiteField } from '../../components/site-field.tsx';
import { getFormText } from '../../format/form-data.ts';
import { formatValue } from '../../format/values.ts';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { texts } from '../../i18n/texts.ts';
import { toPoint, toPositionText } from '../devices/device-form.ts';
import { PositionField } from '../devices/position-field.tsx';
import { formatHeardValue } from './gateway-status.tsx';
import type { SensorSettings } from './inbox/drafts.ts';
import { isRenameOnly, metricOfField } from './inbox/sent-values.ts';

interface SensorDialogProps {
  readonly title: string;
  /** Undefined for an adopted sensor that the gateway does not list at the moment. */
  readonly heard: DiscoveredSensor | undefined;
  readonly initial: SensorSettings;
  /** An adopted sensor's id, site and position are changed on its device's page. */
  readonly isNew: boolean;
  readonly onSubmit: (settings: SensorSettings) => Promise<void> | void;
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
export const COMMON_UNITS = (
  'Cel degF K %RH % V mV A mA W kW Wh kWh VA Hz Pa hPa kPa bar psi l m3 gal l/min l/h m3/h gal/min ' +
  'm cm mm in m/s km/h mph kg lx ppm ppb ug/m3 dBm B kB MiB'
).split(' ');

/** The options of a row in the inbox, and the settings of an adopted sensor. */
export function SensorDialog({ title, heard, initial, isNew, onSubmit, onClose }: SensorDialogProps) {
  const t = gatewayTexts.value;
  const [site, setSite] = useState(initial.site);
  const [position, setPosition] = useState({ lat: initial.lat, lon: initial.lon });
  const [resume, setResume] = useState(initial.resume);
  const mapped = new Map(Object.entries(initial.fields));
  const canRename = heard?.suggested_names !== undefined;
  const isRename = (field: string): boolean => isRenameOnly(heard, field);
  const mappingHint = `${isPlainSender(heard) ? t.plainHint : t.mappingHint} ${t.textHint}`;
  const suggested = new Map(Object.entries(heard?.suggested_names ?? {}));
  const samples = new Map([
    ...(canRename ? heard.values : []).map((each) => [each.metric, formatHeardValue(each)] as const),
    ...(heard?.fields ?? []).map(({ field, value }) => [field, formatValue(value)] as const),
  ]);
  const unread = isPlainSender(heard) ? (heard?.not_understood ?? []) : [];
  const empty = unread.filter(({ code }) => code === 'no_value').map(({ field }) => field);
  // A resumed device keeps its model and mapping.
  const fields = resume ? [] : [...new Set([...mapped.keys(), ...suggested.keys(), ...samples.keys(), ...empty])];
  const submit = async (form: FormData): Promise<void> => {
    const text = (field: string): string => getFormText(form, field).trim();
    let mapping: FieldMapping = {};
    for (const [index, field] of fields.entries()) {
      const metric = text(`metric-${index}`);
      const unit = text(`unit-${index}`) || null;
      if (metric !== '' || unit !== null)
        mapping = { ...mapping, [field]: [metric || metricOfField(heard, field, mapping), unit] };
    }
    await onSubmit({
      name: text('name'),
      site: site.trim(),
      device: text('device'),
      resume,
      model: text('model'),
      fields: mapping,
      ...toPositionText(toPoint(position)),
    });
  };
  return (
    <Dialog title={title} submitLabel={isNew ? t.done : t.save} onSubmit={submit} onClose={onClose}>
      <TextField label={t.deviceName} name="name" maxLength={100} defaultValue={initial.name} />
      {isNew && (
        <>
          <TextField
            label={t.deviceId}
            name="device"
            required={resume}
            maxLength={128}
            defaultValue={initial.device}
            placeholder={heard?.sensor}
          />
          <Checkbox label={t.continues} checked={resume} onToggle={setResume} />
          <SiteField value={site} onChange={setSite} />
        </>
      )}
      {heard?.models !== undefined && !resume && (
        <SelectField
          label={t.model}
          name="model"
          required
          defaultValue={initial.model}
          options={[['', t.chooseModel], ...heard.models.map((model) => [model, model] as const)]}
        />
      )}
      {fields.length > 0 && (
        <>
          <p class="small">
            {[fields.some(isRename) && t.renameHint, !fields.every(isRename) && mappingHint].filter(Boolean).join(' ')}
          </p>
          {!fields.every(isRename) && (
            <p>
              {t.stateHint} <code>{t.stateExample}</code>
            </p>
          )}
          <div class="mapping">
            {fields.map((field, index) => (
              <Fragment key={field}>
                <span>
                  {heard?.values.find(({ metric }) => metric === field)?.label ?? field}{' '}
                  <span class="soft">{samples.get(field)}</span>
                </span>
                <input
                  class="input"
                  name={`metric-${index}`}
                  list="gateway-metrics"
                  aria-label={t.metricOf(field)}
                  placeholder={isRename(field) ? field : t.metric}
                  defaultValue={mapped.get(field)?.[0] ?? ''}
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
          <Suggestions id="gateway-units" values={[...COMMON_UNITS, KEEP_AS_TEXT]} />
        </>
      )}
      {isNew && !heard?.station && (
        <PositionField
          device={initial.device}
          hint={heard?.models === undefined ? t.positionHint : texts.value.lifeCycle.needsPosition}
          value={position}
          onChange={setPosition}
        />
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
