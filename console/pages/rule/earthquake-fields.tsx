import { severitySchema, type Severity } from '../../../core/alerts/alert.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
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
      <label class="option">
        <input
          type="checkbox"
          checked={draft['adaptive'] === true}
          onChange={({ currentTarget }) => change(withField(draft, 'adaptive', currentTarget.checked || undefined))}
        />{' '}
        {t.adaptive}
      </label>
      <label class="option">
        <input
          type="checkbox"
          checked={hasStrongMotion}
          onChange={({ currentTarget }) =>
            change(withField(draft, 'strong_motion', currentTarget.checked ? { intensity: 3 } : undefined))
          }
        />{' '}
        {t.strongMotion}
      </label>
      {hasStrongMotion && row(INTENSITY)}
      <div class="field">
        {t.intensityLevels}
        <ul class="levels">
          {SEVERITIES.map((severity) => (
            <li key={severity}>
              <span class={`sev sev-${severity.toLowerCase()}`}>
                <Icon name={severityIcon(severity)} />
                {texts.value.severity[severity]}
              </span>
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
          <small class="mistake" role="status">
            {error}
          </small>
        )}
      </div>
    </>
  );
}
