import { severitySchema, type Severity } from '../../../core/alerts/alert.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { texts } from '../../i18n/texts.ts';
import { memberOf, withMember, type Definition } from './definition.ts';
import { intensityLevelOf, withIntensityLevel, type Field } from './fields.ts';
import { Typed } from './typed.tsx';

interface EarthquakeFieldsProps {
  readonly draft: Definition;
  readonly mistakeAt: (path: string) => string | undefined;
  readonly row: (field: Field) => preact.JSX.Element;
  readonly change: (draft: Definition) => void;
}

const INTENSITY: Field = { path: 'strong_motion/intensity', label: 'strongMotionIntensity', input: 'number' };
const SEVERITIES: readonly Severity[] = severitySchema.options.filter((each) => each !== 'Unknown').toReversed();

/** The options of a quorum with a wave. */
export function EarthquakeFields({ draft, mistakeAt, row, change }: EarthquakeFieldsProps) {
  const t = texts.value.rule;
  const hasStrongMotion = memberOf(draft, 'strong_motion') !== undefined;
  const mistake = mistakeAt('intensity_levels');
  return (
    <>
      <label class="option">
        <input
          type="checkbox"
          checked={draft['adaptive'] === true}
          onChange={({ currentTarget }) => change(withMember(draft, 'adaptive', currentTarget.checked || undefined))}
        />{' '}
        {t.adaptive}
      </label>
      <label class="option">
        <input
          type="checkbox"
          checked={hasStrongMotion}
          onChange={({ currentTarget }) =>
            change(withMember(draft, 'strong_motion', currentTarget.checked ? { intensity: 3 } : undefined))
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
              <Typed
                label={t.fromIntensity(texts.value.severity[severity])}
                value={intensityLevelOf(draft, severity)}
                field={INTENSITY}
                isWrong={false}
                set={(text) => change(withIntensityLevel(draft, severity, text))}
              />
            </li>
          ))}
        </ul>
        {mistake !== undefined && (
          <small class="mistake" role="status">
            {mistake}
          </small>
        )}
      </div>
    </>
  );
}
