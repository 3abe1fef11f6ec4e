import { choosePreferences, preferences, texts } from '../state/choices.ts';
import { THRESHOLDS } from '../state/parse-choices.ts';
import { describeLevel } from '../texts/describe.ts';

/** They apply to this page, its alarm and its push notifications. */
export function PreferencesForm() {
  const t = texts.value.preferences;
  const chosen = preferences.value;
  return (
    <>
      <div>
        <label>
          {t.threshold}
          <select
            value={chosen.minIntensity}
            onChange={({ currentTarget }) =>
              choosePreferences({ ...chosen, minIntensity: Number(currentTarget.value) })
            }
          >
            {THRESHOLDS.map((level) => (
              <option key={level} value={level}>
                {t.atLeast(describeLevel(level))}
              </option>
            ))}
          </select>
        </label>
        <small>{t.loudness}</small>
      </div>
      <label class="check">
        <input
          type="checkbox"
          checked={chosen.drills}
          onChange={({ currentTarget }) => choosePreferences({ ...chosen, drills: currentTarget.checked })}
        />
        {t.drills}
      </label>
    </>
  );
}
