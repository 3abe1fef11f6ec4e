import type { Device } from '../../../contracts/api/devices.ts';
import type { ReplacementCheck } from '../../../contracts/api/replacements.ts';
import { labelOf, titleOf } from '../../components/metric/metric-actions.ts';
import { formatValue } from '../../format/values.ts';
import { texts } from '../../i18n/texts.ts';
import { formatHeardValue } from '../gateways/gateway-status.tsx';
import { asSent } from '../gateways/inbox/sent-values.ts';

export type OfferedSensor = NonNullable<ReplacementCheck['sensors']>[number];

interface OptionsProps {
  readonly device: Device;
  readonly check: ReplacementCheck;
  /** Undefined for a token. */
  readonly chosen: OfferedSensor | undefined;
  readonly onChoose: (sensor: OfferedSensor | undefined) => void;
}

const keyOf = ({ gateway, sensor }: OfferedSensor): string => `${gateway}/${sensor}`;

/** A guessed unit is left out, because it is chosen below. */
function describeValues({ values, fields = [], is_own: isOwn }: OfferedSensor, device: Device): string {
  if (values.length === 0) return fields.map(({ field, value }) => `${field} ${formatValue(value)}`).join(' · ');
  return values
    .map((each) => (each.unit_source === 'guess' ? { ...each, value: asSent(each).value, unit: null } : each))
    .map(
      (each) =>
        `${each.label ?? (isOwn ? labelOf(device, each.metric) : titleOf(each.metric, undefined))} ${formatHeardValue(each)}`,
    )
    .join(' · ');
}

/** The new hardware: a waiting sensor, one that reports under the old id, or one that enrols with a token. */
export function HardwareOptions({ device, check: { sensors, can_enrol: canEnrol }, chosen, onChoose }: OptionsProps) {
  const t = texts.value.lifeCycle.newSensor;
  if (canEnrol && !sensors?.length) return null;
  if (sensors === null) return <p>{t.needsAllZones}</p>;
  return (
    <fieldset class="hardware-options">
      <legend>{t.legend}</legend>
      {!sensors.some((each) => !each.is_own) && <p>{t.noneWaiting}</p>}
      {canEnrol && (
        <label>
          <input type="radio" name="hardware" checked={chosen === undefined} onChange={() => onChoose(undefined)} />
          <b>{t.token}</b>
        </label>
      )}
      {sensors.map((each) => (
        <label key={keyOf(each)}>
          <input
            type="radio"
            name="hardware"
            checked={chosen !== undefined && keyOf(chosen) === keyOf(each)}
            onChange={() => onChoose(each)}
          />
          <b>{each.is_own ? t.sameId(each.name ?? each.sensor) : t.sensorAt(each.name ?? each.sensor, each.gateway)}</b>
          <small>{describeValues(each, device)}</small>
        </label>
      ))}
    </fieldset>
  );
}
