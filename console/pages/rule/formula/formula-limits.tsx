import { MAX_UNIT_LENGTH } from '../../../../core/detection/rules/formula-rule.ts';
import { TextField } from '../../../components/form.tsx';
import { formulaTexts } from '../../../i18n/formula.ts';
import { withValueAtPath } from '../definition.ts';
import { DURATION_FIELD } from '../fields.ts';
import { FormRow, type RuleFormState } from '../form-row.tsx';
import { alertsWhileTrue, textAt } from './formula-draft.ts';

/** Stands in for the limits of a condition, which are fixed. */
export function ConditionFields({ form }: { readonly form: RuleFormState }) {
  return (
    <>
      <b>{formulaTexts.value.alertWhile(alertsWhileTrue(form.draft))}</b>
      <FormRow field={DURATION_FIELD} form={form} />
    </>
  );
}

export function UnitLabelField({ form: { draft, change } }: { readonly form: RuleFormState }) {
  const t = formulaTexts.value;
  return (
    <TextField
      label={t.unitLabel}
      hint={t.unitLabelHint}
      value={textAt(draft, 'unit') ?? ''}
      maxLength={MAX_UNIT_LENGTH}
      onValueChange={(unit) => change(withValueAtPath(draft, 'unit', unit || undefined))}
    />
  );
}
