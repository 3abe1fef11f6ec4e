import { useId } from 'preact/hooks';
import { overviewApi } from '../../contracts/api/endpoints/overview.ts';
import { publicPageSettingsApi } from '../../contracts/api/endpoints/public-page-settings.ts';
import { monitorsSchema } from '../../contracts/api/overview.ts';
import { callApi } from '../api/api.ts';
import { setupTexts } from '../i18n/setup.ts';
import { userLocale } from '../i18n/texts.ts';
import { monitors, overview } from '../live/overview.ts';
import './monitors-choice.css';

const FIELD = 'monitors';

/** The form field for what the installation monitors. */
export function MonitorsChoice() {
  const t = setupTexts.value;
  const id = useId();
  const chosen = monitors.value ?? 'sensors';
  return (
    <div class="monitors-choice" role="radiogroup" aria-labelledby={id}>
      <h2 id={id}>{t.question}</h2>
      {monitorsSchema.options.map((option) => (
        <label key={option}>
          <input type="radio" name={FIELD} value={option} defaultChecked={option === chosen} />
          {t.answers[option]}
        </label>
      ))}
    </div>
  );
}

/** A new installation's days begin at the midnight of whoever sets it up. */
async function adoptTimeZone(): Promise<void> {
  const { timeZone } = userLocale.value;
  if (timeZone !== 'UTC' && (await callApi(publicPageSettingsApi.get)).time_zone === 'UTC')
    await callApi(publicPageSettingsApi.change, { body: { time_zone: timeZone } });
}

export async function saveMonitorsChoice(form: FormData): Promise<void> {
  if (monitors.value === undefined) await adoptTimeZone();
  const saved = await callApi(overviewApi.setMonitors, { body: { monitors: monitorsSchema.parse(form.get(FIELD)) } });
  if (overview.value !== undefined) overview.value = { ...overview.value, ...saved };
}
