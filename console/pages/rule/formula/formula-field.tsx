import { useId } from 'preact/hooks';
import type { FormulaMistake } from '../../../../core/detection/formula/mistakes.ts';
import { FORMULA_FUNCTIONS, signatureOf } from '../../../../core/detection/formula/operations.ts';
import { Facts, type Fact } from '../../../components/facts.tsx';
import { Field } from '../../../components/form.tsx';
import { formulaTexts } from '../../../i18n/formula.ts';
import { capitalise } from '../../../live/health.ts';
import type { RuleFormState } from '../form-row.tsx';
import { compileDraft, formulaOf, inputNamesOf } from './formula-draft.ts';

const SIGNATURES = [...FORMULA_FUNCTIONS].map(([name, called]) => signatureOf(name, called)).join(' · ');

export function FormulaField({ form: { draft, change } }: { readonly form: RuleFormState }) {
  const t = formulaTexts.value;
  const id = useId();
  const formula = formulaOf(draft);
  const compiled = compileDraft(draft);
  const help = [...t.operators, [t.functions, SIGNATURES]].map(([meaning, written]): Fact => [
    meaning,
    <code>{written}</code>,
  ]);
  return (
    <div class="field formula">
      <Field label={t.formula}>
        <textarea
          class="input mono"
          rows={2}
          value={formula}
          autocapitalize="none"
          spellcheck={false}
          aria-invalid={!compiled.ok}
          aria-describedby={id}
          onInput={(event) => change({ ...draft, formula: event.currentTarget.value })}
        />
      </Field>
      <div id={id} role="status">
        {!compiled.ok && (
          <Mistake formula={formula} mistake={compiled.mistake} hasInputs={inputNamesOf(draft).length > 0} />
        )}
      </div>
      <details class="disclosure">
        <summary>{t.help}</summary>
        <Facts items={help} />
        <p class="notice">{t.helpNotes}</p>
      </details>
    </div>
  );
}

interface MistakeProps {
  readonly formula: string;
  readonly mistake: FormulaMistake;
  readonly hasInputs: boolean;
}

/** Repeats the formula with the mistake marked. If something is missing at the end, the mark is on a space. */
function Mistake({ formula, mistake, hasInputs }: MistakeProps) {
  const t = formulaTexts.value;
  const { index, text } = mistake;
  if (!hasInputs) return <small class="field-error">{t.noInputs}</small>;
  const fix = mistake.code === 'misspelt' ? `“${mistake.fix}”` : mistake.fix;
  const end = index + (text !== '' && formula.startsWith(text, index) ? text.length : 1);
  return (
    <>
      <p class="mono mistake" aria-hidden="true">
        {formula.slice(0, index)}
        <mark>{formula.slice(index, end) || ' '}</mark>
        {formula.slice(end)}
      </p>
      <small class="field-error">{capitalise(t.explainMistake({ ...mistake, text: `“${text}”`, fix }))}</small>
    </>
  );
}
