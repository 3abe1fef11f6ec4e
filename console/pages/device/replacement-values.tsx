import type { Device } from '../../../contracts/api/devices.ts';
import type { ContinuedValue } from '../../../contracts/api/replacements.ts';
import type { FieldMapping, HeardSensor } from '../../../contracts/protocol/gateway.ts';
import { parseSourceUnit } from '../../../core/telemetry/source-units.ts';
import { compatibleUnits } from '../../../core/telemetry/unit-conversion.ts';
import { SelectField } from '../../components/form.tsx';
import { labelOf } from '../../components/metric/metric-actions.ts';
import { unitSymbol } from '../../format/measures.ts';
import { texts } from '../../i18n/texts.ts';
import { formatHeardValue } from '../gateways/gateway-status.tsx';

/** What the user has changed in the proposal. */
export interface ValueChoices {
  readonly fields: FieldMapping;
  readonly without: string[];
}

/** No field can have this name. */
const LEAVE_OUT = '\n';

/** A field continues one value, so choosing it takes it from any other. */
function withChoice(
  { fields, without }: ValueChoices,
  metric: string,
  field: string,
  unit: string | null,
): ValueChoices {
  const others = Object.fromEntries(Object.entries(fields).filter(([, [name]]) => name !== metric));
  const left = without.filter((name) => name !== metric);
  if (field === LEAVE_OUT) return { fields: others, without: [...left, metric] };
  return { fields: { ...others, [field]: [metric, unit] }, without: left };
}

interface ValueRowProps {
  readonly value: ContinuedValue;
  readonly device: Device;
  readonly sensor: HeardSensor;
  readonly choices: ValueChoices;
  readonly onChange: (choices: ValueChoices) => void;
}

/** A stored value with the new sensor's field that continues it, and that field's unit unless the sensor states one. */
export function ValueRow({ value, device, sensor, choices, onChange }: ValueRowProps) {
  const t = texts.value.lifeCycle.newSensor;
  const { metric, field, unit, options } = value;
  const name = labelOf(device, metric);
  const isLeftOut = field === null && (choices.without.includes(metric) || !value.watched);
  const storedUnit = parseSourceUnit(unit ?? '')?.unit;
  const units = unit === null || storedUnit === undefined ? [] : [...new Set([...compatibleUnits(storedUnit), unit])];
  const nameOf = (own: string): string => sensor.values.find((each) => each.metric === own)?.label ?? own;
  const listed = options.map(
    (each) => [each.field, `${nameOf(each.field)}: ${formatHeardValue({ ...each, metric })}`] as const,
  );
  return (
    <div class={`replacement-value${value.unit_guessed ? ' guess' : ''}`}>
      <SelectField
        label={name}
        hint={isLeftOut && value.watched ? t.leftOutHint : undefined}
        error={field === null && !isLeftOut ? t.unmatched : undefined}
        required
        value={isLeftOut ? LEAVE_OUT : (field ?? '')}
        options={[...listed, [LEAVE_OUT, t.leaveOut]]}
        onValueChange={(chosen) => onChange(withChoice(choices, metric, chosen, null))}
      >
        <option value="" hidden>
          {t.choose}
        </option>
      </SelectField>
      {field !== null && units.length > 0 && (
        <SelectField
          label={t.unit}
          aria-label={t.unitOf(name)}
          hint={value.unit_guessed ? t.guessed : undefined}
          value={unit ?? ''}
          options={units.map((each) => [each, unitSymbol(each) || each])}
          onValueChange={(chosen) => onChange(withChoice(choices, metric, field, chosen))}
        />
      )}
    </div>
  );
}
