import { severitySchema, type Severity } from '../../../core/alerts/alert.ts';
import { SeverityBadge } from '../../components/badges.tsx';
import { Checkbox } from '../../components/form.tsx';
import { texts } from '../../i18n/texts.ts';
import { getField, withField, type RuleDraft } from './definition.ts';
import { intensityLevelOf, withIntensityLevel, type RuleField } from './fields.ts';
import { RuleFieldInput } from './rule-field-input.tsx';

interface EarthquakeFieldsProps {
  readonly draft: RuleDraft;
  readonly errorAt: (path: string) => string | undefined;
  readonly row: (field: RuleField) => preact.JSX.Element;
  readonly change: (draft: RuleDraft) => void;
}

const INTENSITY: RuleField = { path: 'strong_motion/intensity', label: 'strongMotionIntensity', input: 'number' };
const SEVERITIES: readonly Severity[] = severitySchema.options.filter((each) => each !== 'Unknown').toReversed();

/** Form fields specific to earthquake rules (quorum rules with `wave`). */
export function EarthquakeFields({ draft, errorAt, row, change }: EarthquakeFieldsProps) {
  const t = texts.value.rule;
  const hasStrongMotion = getField(draft, 'strong_motion') !== undefined;
  const error = errorAt('intensity_levels');
  return (
    <>
      <Checkbox
        class="option"
        label={t.adaptive}
        checked={draft['adaptive'] === true}
        onToggle={(isChecked) => change(withField(draft, 'adaptive', isChecked || undefined))}
      />
      <Checkbox
        class="option"
        label={t.strongMotion}
        checked={hasStrongMotion}
        onToggle={(isChecked) => change(withField(draft, 'strong_motion', isChecked ? { intensity: 3 } : undefined))}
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
                value={intensityLevelOf(draft, severity)}
                field={INTENSITY}
                isInvalid={false}
                set={(text) => change(withIntensityLevel(draft, severity, text))}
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
