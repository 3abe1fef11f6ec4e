import { capStatusSchema, severitySchema, type Severity } from '../../../core/alerts/alert.ts';
import { SeverityBadge } from '../../components/badges.tsx';
import { Form, Select, SelectField, Checkbox } from '../../components/form.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { unitSymbol } from '../../format/measures.ts';
import { capitalise } from '../../live/health.ts';
import { texts } from '../../i18n/texts.ts';
import { isJsonEqual, getAtPath, withValueAtPath, type RuleDraft } from './definition.ts';
import {
  RULE_FIELDS_BY_KIND,
  parseFieldText,
  scopeFieldsOf,
  formatFieldText,
  type RuleFormField,
  intensityThresholdOf,
  withIntensityThreshold,
} from './fields.ts';
import { RuleFieldInput } from './rule-field-input.tsx';

interface EarthquakeFieldsProps {
  readonly draft: RuleDraft;
  readonly errorAt: (path: string) => string | undefined;
  readonly row: (field: RuleFormField) => preact.JSX.Element;
  readonly change: (draft: RuleDraft) => void;
}

const INTENSITY: RuleFormField = { path: 'strong_motion/intensity', label: 'strongMotionIntensity', input: 'number' };
const SEVERITIES: readonly Severity[] = severitySchema.options.filter((each) => each !== 'Unknown').toReversed();

function EarthquakeFields({ draft, errorAt, row, change }: EarthquakeFieldsProps) {
  const t = texts.value.rule;
  const hasStrongMotion = getAtPath(draft, 'strong_motion') !== undefined;
  const error = errorAt('intensity_levels');
  return (
    <>
      <Checkbox
        class="option"
        label={t.adaptive}
        checked={draft['adaptive'] === true}
        onToggle={(isChecked) => change(withValueAtPath(draft, 'adaptive', isChecked || undefined))}
      />
      <Checkbox
        class="option"
        label={t.strongMotion}
        checked={hasStrongMotion}
        onToggle={(isChecked) =>
          change(withValueAtPath(draft, 'strong_motion', isChecked ? { intensity: 3 } : undefined))
        }
      />
      {hasStrongMotion && row(INTENSITY)}
      <div class="field">
        {t.intensityLevels}
        <ul class="levels">
          {SEVERITIES.map((severity) => (
            <li key={severity}>
              <SeverityBadge severity={severity} />
              <RuleFieldInput
                label={t.fromIntensity(texts.value.severity[severity])}
                value={intensityThresholdOf(draft, severity)}
                field={INTENSITY}
                isInvalid={false}
                set={(text) => change(withIntensityThreshold(draft, severity, text))}
              />
            </li>
          ))}
        </ul>
        {error !== undefined && (
          <small class="field-error" role="status">
            {error}
          </small>
        )}
      </div>
    </>
  );
}

export interface RuleValidationError {
  readonly pointer: string;
  readonly detail: string;
}

interface RuleFormProps {
  readonly draft: RuleDraft;
  /** The saved definition, for highlighting changed fields. */
  readonly stored: RuleDraft;
  readonly errors: readonly RuleValidationError[];
  readonly change: (draft: RuleDraft) => void;
}

interface Level {
  readonly severity: Severity;
  readonly limit?: number;
  readonly clear_limit?: number;
}

/** Rule kinds that support a separate threshold per severity. */
const WITH_LEVELS = new Set(['threshold', 'rate', 'deviation']);

export function RuleForm({ draft, stored, errors, change }: RuleFormProps) {
  const t = texts.value.rule;
  const kind = String(draft['kind']);
  const fields = RULE_FIELDS_BY_KIND[kind] ?? [];
  const errorAt = (path: string) => {
    const detail = errors.find(({ pointer }) => `${pointer}/`.startsWith(`/${path}/`))?.detail;
    // The message appears under its field, so the JSON name and a numeric value are redundant.
    return detail?.replace(/^\S+ is -?[\d.]+: (.*)/s, (_, advice: string) => capitalise(advice));
  };
  const row = (field: RuleFormField) => (
    <LabelledField
      key={field.path}
      field={field}
      draft={draft}
      isChanged={!isJsonEqual(getAtPath(draft, field.path), getAtPath(stored, field.path))}
      error={errorAt(field.path)}
      change={change}
    />
  );
  const status = capStatusSchema.catch('Actual').parse(draft['status']);
  return (
    <Form class="panel">
      <header>
        <h2>{t.condition}</h2>
      </header>
      <div class="form">
        {row({ path: 'headline', label: 'headline', input: 'text' })}
        <div class="halves">{fields.map(row)}</div>
        {scopeFieldsOf(kind).length > 0 && (
          <details>
            <summary>{t.scope}</summary>
            <div class="form">{scopeFieldsOf(kind).map(row)}</div>
          </details>
        )}
        <Severities draft={draft} change={change} />
        {kind === 'quorum' && draft['wave'] !== undefined && <EarthquakeFields {...{ draft, errorAt, row, change }} />}
        <div class="field">
          {t.alertMode}
          <SegmentedControl
            label={t.alertMode}
            value={status}
            choices={capStatusSchema.options.map((value) => ({ value, text: texts.value.status[value] }))}
            onChange={(value) => change(withValueAtPath(draft, 'status', value))}
          />
        </div>
      </div>
    </Form>
  );
}

interface LabelledFieldProps {
  readonly field: RuleFormField;
  readonly draft: RuleDraft;
  readonly isChanged: boolean;
  readonly error: string | undefined;
  readonly change: (draft: RuleDraft) => void;
}

function LabelledField({ field, draft, isChanged, error, change }: LabelledFieldProps) {
  const t = texts.value.rule;
  const { path, label, input, after, choices, isHalf = false } = field;
  const value = getAtPath(draft, path);
  const sign = after === 'unit' ? unitSymbol(formatFieldText(draft['unit']) || null) : after;
  const className = `field${isHalf ? ' half' : ''}${isChanged ? ' changed' : ''}`;
  const set = (text: string): void => {
    const typed = parseFieldText(field, text);
    // Ignore input that parses to the same value, so that partial text such as "0." is not overwritten.
    if (!isJsonEqual(typed, value)) change(withValueAtPath(draft, path, typed));
  };
  return (
    <label class={className}>
      {t.fields[label]}{' '}
      {input === 'choice' ? (
        <Select
          value={formatFieldText(value)}
          options={(choices ?? []).map((choice) => [choice, t.choices[choice] ?? choice])}
          onValueChange={set}
        />
      ) : (
        <span class="with-unit">
          <RuleFieldInput value={value} field={field} isInvalid={error !== undefined} set={set} />
          {sign !== undefined && sign !== '' && <span>{sign}</span>}
        </span>
      )}
      {error !== undefined && (
        <small class="field-error" role="status">
          {error}
        </small>
      )}
    </label>
  );
}

/** The rule's base severity, and optional thresholds for higher severities. */
function Severities({ draft, change }: Pick<RuleFormProps, 'draft' | 'change'>) {
  const t = texts.value.rule;
  const severities: readonly Severity[] = severitySchema.options.filter((each) => each !== 'Unknown');
  const own = severitySchema.catch('Unknown').parse(draft['severity']);
  const levels = (Array.isArray(draft['levels']) ? draft['levels'] : []) as readonly Level[];
  const worse = WITH_LEVELS.has(String(draft['kind'])) ? severities.slice(0, Math.max(0, severities.indexOf(own))) : [];
  const setLevel = (severity: Severity, text: string): void => {
    const limit = parseFieldText({ path: '', label: 'limit', input: 'number' }, text);
    const others = levels.filter((level) => level.severity !== severity);
    const known = levels.find((level) => level.severity === severity);
    const clear = known?.clear_limit ?? draft['clear_limit'];
    const next = limit === undefined ? others : [...others, { severity, limit, clear_limit: clear }];
    change(withValueAtPath(draft, 'levels', next));
  };
  return (
    <div class="field">
      <SelectField
        label={t.severity}
        value={own}
        options={severitySchema.options.map((severity) => [severity, texts.value.severity[severity]])}
        onValueChange={(value) => change(withValueAtPath(draft, 'severity', value))}
      />
      {worse.length > 0 && (
        <ul class="levels">
          {worse.toReversed().map((severity) => (
            <li key={severity}>
              <SeverityBadge severity={severity} />
              <RuleFieldInput
                label={t.severityThreshold(texts.value.severity[severity])}
                value={levels.find((level) => level.severity === severity)?.limit}
                field={{ path: '', label: 'limit', input: 'number' }}
                isInvalid={false}
                set={(text) => setLevel(severity, text)}
              />
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}
