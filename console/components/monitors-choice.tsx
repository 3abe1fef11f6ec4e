import { useId } from 'preact/hooks';
import { overviewApi } from '../../contracts/api/endpoints/overview.ts';
import { monitorsSchema } from '../../contracts/api/overview.ts';
import { callApi } from '../api/api.ts';
import { setupTexts } from '../i18n/setup.ts';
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

export async function saveMonitorsChoice(form: FormData): Promise<void> {
  const saved = await callApi(overviewApi.setMonitors, { body: { monitors: monitorsSchema.parse(form.get(FIELD)) } });
  if (overview.value !== undefined) overview.value = { ...overview.value, ...saved };
}
