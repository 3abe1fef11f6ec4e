import { useState } from 'preact/hooks';
import type { DeviceScopeSummary } from '../../../../contracts/api/device-scope.ts';
import { MAX_FORMULA_INPUTS } from '../../../../core/detection/rules/formula-rule.ts';
import { MetricPicker } from '../../../components/fleet-pickers.tsx';
import { TextField } from '../../../components/form.tsx';
import { Icon } from '../../../components/icon.tsx';
import { unitSymbol } from '../../../format/measures.ts';
import { formulaTexts } from '../../../i18n/formula.ts';
import { getAtPath, withValueAtPath } from '../definition.ts';
import type { RuleFormState } from '../form-row.tsx';
import { RuleFieldInput } from '../rule-field-input.tsx';
import { scopeOf } from '../scope-fields.tsx';
import { UnitSelect } from '../threshold-fields.tsx';
import {
  findNameProblem,
  inputNamesOf,
  textAt,
  withInputAdded,
  withInputMetric,
  withInputRenamed,
} from './formula-draft.ts';

interface Props {
  readonly form: RuleFormState;
  readonly summary: DeviceScopeSummary | undefined;
}

export function InputRows({ form, summary }: Props) {
  const t = formulaTexts.value;
  const { draft, change } = form;
  const names = inputNamesOf(draft);
  return (
    <fieldset class="formula-inputs">
      <legend>{t.inputs}</legend>
      {names.map((name, index) => (
        // The key is not the name, so that a renamed row keeps the focus.
        <InputRow key={`${index} of ${names.length}`} {...{ form, summary, name }} />
      ))}
      {names.length > 0 && <small class="soft">{t.maxAgeHint}</small>}
      {names.length < MAX_FORMULA_INPUTS ? (
        <MetricPicker
          label={t.addInput}
          values={[]}
          scope={scopeOf(draft)}
          allowsNew
          onChange={([metric], known) => metric !== undefined && change(withInputAdded(draft, metric, known))}
        />
      ) : (
        <p class="notice">{t.maxInputs(MAX_FORMULA_INPUTS)}</p>
      )}
    </fieldset>
  );
}

function InputRow({ form, summary, name }: Props & { readonly name: string }) {
  const t = formulaTexts.value;
  const { draft, errorAt, change } = form;
  const path = `inputs/${name}`;
  const set = (at: string) => (value: unknown) => change(withValueAtPath(draft, at, value));
  const metric = textAt(draft, `${path}/metric`);
  const known = summary?.metrics.find((each) => each.name === metric);
  const unit = textAt(draft, `${path}/unit`);
  // A name is applied only when it is complete: a half-typed one could merge with another word of the formula.
  const [typed, setTyped] = useState<string>();
  const problem = typed === undefined || typed === name ? undefined : findNameProblem(draft, typed);
  const rename = (): void => {
    if (typed === undefined || problem !== undefined) return;
    change(withInputRenamed(draft, name, typed));
    setTyped(undefined);
  };
  return (
    <div class="formula-input" role="group" aria-label={t.input(name)}>
      <TextField
        label={t.name}
        value={typed ?? name}
        autocapitalize="none"
        spellcheck={false}
        aria-invalid={problem !== undefined}
        onValueChange={setTyped}
        onBlur={rename}
        onKeyDown={({ key }) => key === 'Enter' && rename()}
      />
      <MetricPicker
        label={t.metric}
        values={metric === undefined ? [] : [metric]}
        error={errorAt(`${path}/metric`)}
        max={1}
        scope={scopeOf(draft)}
        allowsNew
        onChange={([next], chosen) =>
          next === undefined ? set(`${path}/metric`)(next) : change(withInputMetric(draft, name, next, chosen))
        }
      />
      <UnitSelect
        unit={unit}
        metricUnit={known?.unit ?? undefined}
        error={errorAt(`${path}/unit`)}
        isSwitch={known?.numeric === false}
        set={set(`${path}/unit`)}
      />
      <RuleFieldInput
        label={t.maxAge}
        input="duration"
        value={getAtPath(draft, `${path}/max_age_s`)}
        error={errorAt(`${path}/max_age_s`)}
        set={set(`${path}/max_age_s`)}
      />
      <button type="button" class="btn bare square" aria-label={t.remove(name)} onClick={() => set(path)(undefined)}>
        <Icon name="cross" />
      </button>
      {problem !== undefined && (
        <small class="field-error" role="status">
          {t.nameProblems[problem]} {t.keepsName(name)}
        </small>
      )}
      {known?.unit === null && unit !== undefined && (
        <p class="notice warning">
          <Icon name="moderate" /> {t.assumedUnit(known.name, unitSymbol(unit) || unit)}
        </p>
      )}
      {summary !== undefined && metric !== undefined && known === undefined && (
        <p class="notice warning">
          <Icon name="moderate" /> {t.notSent(metric)}
        </p>
      )}
    </div>
  );
}
