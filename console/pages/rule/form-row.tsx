import { kindHas } from '../../../core/detection/rules/rule-kinds.ts';
import { SelectField } from '../../components/form.tsx';
import { unitSymbol } from '../../format/measures.ts';
import { ruleFormTexts } from '../../i18n/rule-form/texts.ts';
import { texts } from '../../i18n/texts.ts';
import { AreaPicker } from './area-picker.tsx';
import { withLimit } from './condition.ts';
import { getAtPath, isJsonEqual, withValueAtPath, type RuleDraft } from './definition.ts';
import { formatFieldText, type RuleFormField } from './fields.ts';
import { RuleFieldInput } from './rule-field-input.tsx';

/** What every part of the rule form needs. */
export interface RuleFormState {
  readonly draft: RuleDraft;
  /** The saved definition or the template, for highlighting changed fields. */
  readonly stored: RuleDraft;
  /** The unit in which the rule's metric is stored, if known. */
  readonly metricUnit: string | undefined;
  readonly errorAt: (path: string) => string | undefined;
  readonly change: (draft: RuleDraft) => void;
}

/** A formula's unit is a label, which is shown as typed. */
export function limitUnitSymbol({ draft, metricUnit }: RuleFormState): string {
  const unit = typeof draft['unit'] === 'string' ? draft['unit'] : undefined;
  return draft['kind'] === 'formula' ? (unit ?? '') : unitSymbol(unit ?? metricUnit ?? null);
}

export function FormRow({ field, form }: { readonly field: RuleFormField; readonly form: RuleFormState }) {
  const t = texts.value.rule;
  const { draft, stored, errorAt, change } = form;
  const { path, input, after, choices, isHalf = false } = field;
  const value = getAtPath(draft, path);
  const className = `${isHalf ? 'half' : ''} ${isJsonEqual(value, getAtPath(stored, path)) ? '' : 'changed'}`;
  const movesRecovery = kindHas(String(draft['kind']), 'hasRange') && /(^|\/)limit$/.test(path);
  const set = (next: unknown): void =>
    change(movesRecovery ? withLimit(draft, path, next, stored) : withValueAtPath(draft, path, next));
  if (path === 'zone') {
    return (
      <div class={className}>
        <AreaPicker label={t.fields.zone} value={value} error={errorAt(path)} set={set} />
      </div>
    );
  }
  if (choices !== undefined) {
    return (
      <div class={className}>
        <SelectField
          label={t.fields[field.label]}
          value={formatFieldText('text', value)}
          options={choices.map((choice) => [choice, t.choices[choice] ?? choice])}
          onValueChange={set}
        />
      </div>
    );
  }
  return (
    <RuleFieldInput
      {...{ input, value, set }}
      label={t.fields[field.label]}
      class={className}
      sign={after?.replace('unit', limitUnitSymbol(form))}
      hint={input === 'duration' && !isHalf ? ruleFormTexts.value.durationHint : undefined}
      error={errorAt(path)}
    />
  );
}
