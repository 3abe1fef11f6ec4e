import { severitySchema, type Severity } from '../../../core/alerts/alert.ts';
import { kindHas, type KindWith } from '../../../core/detection/rules/rule-kinds.ts';
import { Checkbox, SelectField } from '../../components/form.tsx';
import { ruleFormTexts } from '../../i18n/rule-form/texts.ts';
import { texts } from '../../i18n/texts.ts';
import { showsSeismic } from '../../live/overview.ts';
import { withLimit } from './condition.ts';
import { getAtPath, withValueAtPath, type RuleDraft } from './definition.ts';
import { intensityThresholdOf, withIntensityThreshold, type RuleFormField } from './fields.ts';
import { FormRow, limitUnitSymbol, type RuleFormState } from './form-row.tsx';
import { RuleFieldInput } from './rule-field-input.tsx';

/** From the lowest to the highest. */
const SEVERITIES: readonly Severity[] = severitySchema.options.filter((each) => each !== 'Unknown').toReversed();

/** What follows a limit, given the symbol of the rule's unit. */
const LIMIT_SIGNS: Readonly<Record<KindWith<'hasLimit'>, (symbol: string) => string>> = {
  threshold: (symbol) => symbol,
  formula: (symbol) => symbol,
  rate: (symbol) => `${symbol}/s`,
  deviation: () => '',
};

/** The rule's base severity, and optional thresholds for higher severities. */
export function SeverityFields({ form, hasLevels }: { readonly form: RuleFormState; readonly hasLevels: boolean }) {
  const t = texts.value;
  const { draft, errorAt, change } = form;
  const own = severitySchema.catch('Unknown').parse(draft['severity']);
  const levels = (Array.isArray(draft['levels']) ? draft['levels'] : []) as readonly RuleDraft[];
  const indexOf = (severity: Severity): number =>
    levels.findIndex((level) => getAtPath(level, 'severity') === severity);
  const higher = hasLevels && own !== 'Unknown' ? SEVERITIES.slice(SEVERITIES.indexOf(own) + 1) : [];
  const setLevel = (severity: Severity, limit: unknown): void => {
    const others = levels.filter((_, index) => index !== indexOf(severity));
    const known = { ...(levels[indexOf(severity)] ?? { severity }), when: draft['when'] };
    const { when: _when, ...level } = withLimit(known, 'limit', limit, { ...draft, unit: undefined });
    change(withValueAtPath(draft, 'levels', limit === undefined ? others : [...others, level]));
  };
  const offersUnknown = showsSeismic.value || own === 'Unknown' || form.stored['severity'] === 'Unknown';
  const offered = offersUnknown ? severitySchema.options : SEVERITIES.toReversed();
  const kind = String(draft['kind']);
  const sign = kindHas(kind, 'hasLimit') ? LIMIT_SIGNS[kind](limitUnitSymbol(form)) : undefined;
  return (
    <>
      <SelectField
        label={t.rule.severity}
        value={own}
        options={offered.map((severity) => [severity, t.severity[severity]])}
        onValueChange={(value) => change(withValueAtPath(draft, 'severity', value))}
      />
      {higher.length > 0 && (
        <fieldset class="halves">
          <legend>{ruleFormTexts.value.levels}</legend>
          {higher.map((severity) => (
            <RuleFieldInput
              key={severity}
              class="half"
              label={ruleFormTexts.value.levelFrom(t.severity[severity], draft['when'] === 'below')}
              input="number"
              sign={sign}
              value={levels[indexOf(severity)]?.['limit']}
              error={errorAt(`levels/${indexOf(severity)}`)}
              set={(limit) => setLevel(severity, limit)}
            />
          ))}
        </fieldset>
      )}
    </>
  );
}

const INTENSITY: RuleFormField = { path: 'strong_motion/intensity', label: 'strongMotionIntensity', input: 'number' };

export function EarthquakeFields({ form }: { readonly form: RuleFormState }) {
  const t = texts.value.rule;
  const { draft, errorAt, change } = form;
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
      {hasStrongMotion && <FormRow field={INTENSITY} form={form} />}
      <fieldset class="halves">
        <legend>{t.intensityLevels}</legend>
        {SEVERITIES.map((severity) => (
          <RuleFieldInput
            key={severity}
            class="half"
            label={t.fromIntensity(texts.value.severity[severity])}
            input="number"
            value={intensityThresholdOf(draft, severity)}
            set={(intensity) => change(withIntensityThreshold(draft, severity, intensity))}
          />
        ))}
        {error !== undefined && (
          <small class="field-error" role="status">
            {error}
          </small>
        )}
      </fieldset>
    </>
  );
}
