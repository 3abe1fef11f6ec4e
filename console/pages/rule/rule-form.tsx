import { useRef, useState } from 'preact/hooks';
import type { WatchedDevices } from '../../../contracts/api/rule-sets.ts';
import { capStatusSchema, severitySchema } from '../../../core/alerts/alert.ts';
import { isRuleKind, kindHas } from '../../../core/detection/rules/rule-kinds.ts';
import { metricPhraseOf } from '../../../core/text/metric-title.ts';
import { BehindMore } from '../../components/behind-more.tsx';
import { MetricPicker, useDeviceScope, type ScopeMetric } from '../../components/fleet-pickers.tsx';
import { Checkbox, Form } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { ruleFormTexts } from '../../i18n/rule-form/texts.ts';
import { language, texts } from '../../i18n/texts.ts';
import { showsSeismic } from '../../live/overview.ts';
import { adaptLimitsToMetric } from './change-metric.ts';
import { isBooleanOperator, operatorOf, withOperator, type Operator } from './condition.ts';
import { getAtPath, withValueAtPath, type RuleDraft } from './definition.ts';
import { explainFieldError, isErrorAt, type RuleValidationError } from './field-errors.ts';
import { DURATION_FIELD, isOfflineDraft, LIMIT_FIELDS, RANGE_FIELDS, RULE_FIELDS_BY_KIND } from './fields.ts';
import { FormRow, type RuleFormState } from './form-row.tsx';
import { CurrentResult } from './formula/current-result.tsx';
import { inputNamesOf } from './formula/formula-draft.ts';
import { FormulaField } from './formula/formula-field.tsx';
import { ConditionFields } from './formula/formula-limits.tsx';
import { InputRows } from './formula/input-rows.tsx';
import { useResultType } from './formula/use-result-type.ts';
import { ScopeFields, scopeOf, TriggerPicker } from './scope-fields.tsx';
import { EarthquakeFields, SeverityFields } from './severity-fields.tsx';
import { RuleUnitSelect, ThresholdFields } from './threshold-fields.tsx';
import './formula/formula.css';

interface RuleFormProps extends Pick<RuleFormState, 'draft' | 'stored' | 'change'> {
  readonly title?: string;
  readonly errors: readonly RuleValidationError[];
  readonly watched: WatchedDevices | undefined;
}

const MAX_METRICS = 16;
const INPUT_FIELDS = ['metric', 'unit', 'max_age_s'];

export function RuleForm({ title, draft, stored, errors, watched, change }: RuleFormProps) {
  const t = texts.value.rule;
  const kind = String(draft['kind']);
  const isOffline = isOfflineDraft(draft);
  const isRate = kind === 'rate';
  const scope = scopeOf(draft);
  const { summary } = useDeviceScope(scope);
  const metric = summary?.metrics.find(({ name }) => name === scope.metrics?.[0]);
  const { isCondition, changeFormula } = useResultType(draft, change);
  // A typed limit of 0.5 must not turn the condition into "is true".
  const [isBooleanChosen, setBooleanChosen] = useState<boolean>();
  const isStoredBoolean = isBooleanOperator(operatorOf(stored, true)) && metric?.numeric !== true;
  const operator = operatorOf(draft, kind === 'threshold' && (isBooleanChosen ?? isStoredBoolean));
  const isBoolean = kind === 'formula' ? isCondition : isBooleanOperator(operator);
  const isFormulaCondition = kind === 'formula' && isCondition;
  const hasOperator = kindHas(kind, 'hasRange') && !isFormulaCondition;
  const errorAt = (path: string): string | undefined => {
    const error = errors.find((each) => isErrorAt(each, path));
    return error && explainFieldError(draft, error, ruleFormTexts.value.errors);
  };
  const form: RuleFormState = { draft, stored, metricUnit: metric?.unit ?? undefined, errorAt, change };

  const setOperator = (next: Operator, rule = draft): void => {
    setBooleanChosen(isBooleanOperator(next));
    change(withOperator(rule, operator, next));
  };
  // The picker is empty between the removal of one metric and the choice of the next.
  const limitsFor = useRef({ name: scope.metrics?.[0], metric });
  if (metric !== undefined && metric.name === limitsFor.current.name) limitsFor.current.metric = metric;
  const [metricNote, setMetricNote] = useState<{ readonly text: string; readonly limits: string }>();
  /** Adapts the operator, the unit and the limits to a newly chosen first metric. */
  const setMetrics = (names: readonly string[], chosen: ScopeMetric | undefined): void => {
    const next = withValueAtPath(draft, 'scope/metrics', names);
    const [name] = names;
    const before = limitsFor.current;
    if (name === undefined || name === before.name || !kindHas(kind, 'hasLimit')) return change(next);
    limitsFor.current = { name, metric: chosen };
    if (kind === 'threshold' && chosen?.numeric === false) {
      setMetricNote(undefined);
      return isBoolean ? change(next) : setOperator('isTrue', next);
    }
    const adapted = adaptLimitsToMetric(next, before.metric, chosen, isBoolean);
    if (adapted.limits === 'cleared') setBooleanChosen(false);
    const text = ruleFormTexts.value.metricChanged[adapted.limits](
      before.metric?.label ?? metricPhraseOf(before.name ?? '', language.value),
      chosen?.label ?? metricPhraseOf(name, language.value),
    );
    setMetricNote({ text, limits: limitsKeyOf(adapted.draft) });
    change(adapted.draft);
  };
  // The count stays during the next check.
  const lastWatched = useRef(watched);
  if (watched !== undefined || errors.length > 0) lastWatched.current = watched;

  const fields = isRuleKind(kind) ? RULE_FIELDS_BY_KIND[kind] : [];
  const isStoredActual = (stored['status'] ?? 'Actual') === 'Actual';
  const hasLevels = kindHas(kind, 'hasLimit') && !isBoolean;
  const shownPaths = [
    ...['scope', 'headline', 'triggers', 'intensity_levels', 'strong_motion/intensity'],
    ...(hasOperator ? [...LIMIT_FIELDS, ...RANGE_FIELDS, DURATION_FIELD] : fields).map(({ path }) => path),
    ...(kind === 'formula' ? formulaPathsOf(draft) : []),
    ...(kind === 'threshold' || isRate ? ['unit'] : []),
  ];
  const otherErrors = errors.filter((error) => !shownPaths.some((path) => isErrorAt(error, path)));
  return (
    <Form class="panel">
      <header>
        <h2>{title ?? t.condition}</h2>
      </header>
      <div class="panel-stack form">
        <FormRow field={{ path: 'headline', label: 'headline', input: 'text' }} form={form} />
        {kind === 'quorum' && <TriggerPicker form={form} />}
        {kind === 'formula' && (
          <>
            <InputRows form={{ ...form, change: changeFormula }} summary={summary} />
            <FormulaField form={{ ...form, change: changeFormula }} />
            <CurrentResult draft={draft} watched={watched} />
          </>
        )}
        {isOffline && <p class="soft">{ruleFormTexts.value.offlineSwitch}</p>}
        {kind !== 'quorum' && kind !== 'geofence' && kind !== 'formula' && !isOffline && (
          <MetricPicker
            label={t.fields.metrics}
            values={scope.metrics ?? []}
            error={errorAt('scope/metrics')}
            max={MAX_METRICS}
            scope={scope}
            allowsNew
            onChange={setMetrics}
          />
        )}
        {metricNote?.limits === limitsKeyOf(draft) && (
          <p class="notice warning" role="status">
            <Icon name="moderate" /> {metricNote.text}
          </p>
        )}
        <div class="halves">
          {hasOperator && <ThresholdFields {...{ form, operator, setOperator }} />}
          {isFormulaCondition && <ConditionFields form={form} />}
          {isRate && <RuleUnitSelect form={form} />}
          {fields.map((field) => (
            <FormRow key={field.path} field={field} form={form} />
          ))}
        </div>
        {isRate && (
          <Checkbox
            class="option"
            label={ruleFormTexts.value.sendsChanges}
            checked={draft['sends_changes'] === true}
            onToggle={(isChecked) => change(withValueAtPath(draft, 'sends_changes', isChecked || undefined))}
          />
        )}
        {kind === 'absence' && !isOffline && (
          <Checkbox
            class="option"
            label={ruleFormTexts.value.perMetric}
            checked={draft['per_metric'] === true}
            onToggle={(isChecked) => change({ ...draft, per_metric: isChecked })}
          />
        )}
        {kind !== 'quorum' && <ScopeFields form={form} summary={summary} watched={lastWatched.current} />}
        {draft['emits'] !== 'trigger' && <SeverityFields form={form} hasLevels={hasLevels} />}
        {kind === 'quorum' && draft['wave'] !== undefined && <EarthquakeFields form={form} />}
        <BehindMore unless={showsSeismic.value || !isStoredActual}>
          <div class="field">
            {t.alertMode}
            <SegmentedControl
              label={t.alertMode}
              value={capStatusSchema.catch('Actual').parse(draft['status'])}
              choices={capStatusSchema.options.map((value) => ({ value, text: texts.value.status[value] }))}
              onChange={(value) => change(withValueAtPath(draft, 'status', value))}
            />
          </div>
        </BehindMore>
        {otherErrors
          .filter((error) => !isErrorAt(error, 'levels') || isFormulaCondition || !hasLevelField(draft, error))
          .map((error) => (
            <small key={error.pointer} class="field-error" role="status">
              {error.detail}
            </small>
          ))}
      </div>
    </Form>
  );
}

/** Changes when the user edits a limit. */
const limitsKeyOf = (draft: RuleDraft): string => JSON.stringify([draft['limit'], draft['or_below']]);

/** The paths whose errors a formula's own fields show. */
function formulaPathsOf(draft: RuleDraft): readonly string[] {
  const inputs = inputNamesOf(draft).flatMap((name) => INPUT_FIELDS.map((field) => `inputs/${name}/${field}`));
  return ['formula', DURATION_FIELD.path, ...(inputs.length > 0 ? inputs : ['inputs'])];
}

/** Only levels above the rule's own severity have a field. */
function hasLevelField(draft: RuleDraft, { pointer }: RuleValidationError): boolean {
  const rank = (severity: unknown): number => severitySchema.options.findIndex((each) => each === severity);
  const level = rank(getAtPath(draft, `levels/${pointer.split('/')[2]}/severity`));
  const hasFields = draft['kind'] !== 'quorum' && draft['emits'] !== 'trigger' && draft['severity'] !== 'Unknown';
  return hasFields && level >= 0 && level < rank(draft['severity']);
}
