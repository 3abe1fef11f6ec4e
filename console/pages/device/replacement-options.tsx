import type { ReplacementCheck } from '../../../contracts/api/replacements.ts';
import { texts } from '../../i18n/texts.ts';
import { formatHeardValue } from '../gateways/gateway-status.tsx';

export type OfferedSensor = NonNullable<ReplacementCheck['sensors']>[number];

interface OptionsProps {
  readonly check: ReplacementCheck;
  /** Undefined for a token. */
  readonly chosen: OfferedSensor | undefined;
  readonly onChoose: (sensor: OfferedSensor | undefined) => void;
}

const keyOf = ({ gateway, sensor }: OfferedSensor): string => `${gateway}/${sensor}`;

function describeValues({ values, fields = [] }: OfferedSensor): string {
  const shown = values.length > 0 ? values : fields.map(({ field, value }) => ({ metric: field, value, unit: null }));
  return shown.map((each) => `${each.metric} ${formatHeardValue(each)}`).join(' · ');
}

/** The new hardware: a waiting sensor, one that reports under the old id, or one that enrols with a token. */
export function HardwareOptions({ check: { sensors, can_enrol: canEnrol }, chosen, onChoose }: OptionsProps) {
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
          <b>{each.is_own ? t.sameId(each.sensor) : t.sensorAt(each.name ?? each.sensor, each.gateway)}</b>
          <small>{describeValues(each)}</small>
        </label>
      ))}
    </fieldset>
  );
}
