import { compatibleUnits, isSameScale } from '../../../core/telemetry/unit-conversion.ts';
import { SelectField } from '../../components/form.tsx';
import { unitOptions, unitSymbol } from '../../format/measures.ts';
import { ruleFormTexts } from '../../i18n/rule-form/texts.ts';
import { texts } from '../../i18n/texts.ts';
import { isBooleanOperator, OPERATORS, withUnit, type Operator } from './condition.ts';
import { DURATION_FIELD, LIMIT_FIELDS, RANGE_FIELDS } from './fields.ts';
import { FormRow, type RuleFormState } from './form-row.tsx';
import { UnitLabelField } from './formula/formula-limits.tsx';

interface Props {
  readonly form: RuleFormState;
  readonly operator: Operator;
  readonly setOperator: (operator: Operator) => void;
}

export function ThresholdFields({ form, operator, setOperator }: Props) {
  const isBoolean = isBooleanOperator(operator);
  const isFormula = form.draft['kind'] === 'formula';
  const operators = OPERATORS.filter((each) => !isFormula || !isBooleanOperator(each));
  const fields = operator === 'range' ? RANGE_FIELDS : [...(isBoolean ? [] : LIMIT_FIELDS), DURATION_FIELD];
  return (
    <>
      <SelectField
        label={texts.value.rule.fields.when}
        value={operator}
        options={operators.map((each) => [each, ruleFormTexts.value.operators[each]])}
        onValueChange={(value) => setOperator(value as Operator)}
      />
      {isFormula ? <UnitLabelField form={form} /> : !isBoolean && <RuleUnitSelect form={form} />}
      {fields.map((field) => (
        <FormRow key={field.path} field={field} form={form} />
      ))}
    </>
  );
}

/** Offered while the metric's unit is unknown. */
const COMMON_UNITS = ['Cel', 'degF', '%RH', '/100', 'ppm', 'hPa', 'bar', 'm', 'cm', 'V', 'A', 'W', 'km/h', 'm/s2'];

const TRACE_UNITS: ReadonlySet<string> = new Set(['ppm', 'ppb', 'ppt']);

/** A percentage converts to parts per billion, but nobody writes a limit on it that way. */
function unitsFor(metricUnit: string): readonly string[] {
  const units = compatibleUnits(metricUnit);
  return isSameScale(metricUnit, '%') ? units.filter((unit) => !TRACE_UNITS.has(unit)) : units;
}

export function RuleUnitSelect({ form }: { readonly form: RuleFormState }) {
  const { draft, metricUnit, errorAt, change } = form;
  return (
    <UnitSelect
      unit={typeof draft['unit'] === 'string' ? draft['unit'] : undefined}
      metricUnit={metricUnit}
      error={errorAt('unit')}
      set={(unit) => change(withUnit(draft, unit, metricUnit))}
    />
  );
}

interface UnitSelectProps {
  readonly unit: string | undefined;
  readonly metricUnit: string | undefined;
  readonly error: string | undefined;
  readonly isSwitch?: boolean;
  readonly set: (unit: string | undefined) => void;
}

export function UnitSelect({ unit = '', metricUnit, error, isSwitch = false, set }: UnitSelectProps) {
  const t = ruleFormTexts.value;
  const offered = metricUnit === undefined ? COMMON_UNITS : unitsFor(metricUnit);
  const options = unitOptions([unit, ...(isSwitch ? [] : offered)].filter(Boolean), t.ratio);
  return (
    <div class="field">
      <SelectField
        label={texts.value.rule.fields.unit}
        value={unit}
        aria-invalid={error !== undefined}
        options={[...options, ['', t.metricUnit(unitSymbol(metricUnit ?? null))]]}
        onValueChange={(value) => set(value === '' ? undefined : value)}
      />
      {error !== undefined && (
        <small class="field-error" role="status">
          {error}
        </small>
      )}
    </div>
  );
}
