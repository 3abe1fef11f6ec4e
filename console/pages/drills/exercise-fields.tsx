import { useState } from 'preact/hooks';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import type { NewExercise } from '../../../contracts/operations/drills.ts';
import { useApi } from '../../api/use-api.ts';
import { currentUrl } from '../../app/router.ts';
import { formatAlertTitle } from '../../components/alert-text.ts';
import { SelectField, TextField } from '../../components/form.tsx';
import { getFormText } from '../../format/form-data.ts';
import { publicDrillTexts } from '../../i18n/public-drill.ts';
import { texts } from '../../i18n/texts.ts';

/** A link can give these, or `alert`. */
const NUMBERS = ['magnitude', 'lat', 'lon', 'distance_km', 'depth_km', 'alert_after_s'];
const FIELDS: Record<string, ('magnitude' | 'distance_km' | 'lat' | 'lon')[]> = {
  distance: ['magnitude', 'distance_km'],
  epicentre: ['magnitude', 'lat', 'lon'],
};

export function readExercise(form: FormData): NewExercise {
  const choice = getFormText(form, 'earthquake');
  if (FIELDS[choice] === undefined) return { alert: choice };
  const read = (name: string) => {
    const text = form.get(name) ?? currentUrl.value.searchParams.get(name);
    return text ? Number(text) : undefined;
  };
  const [magnitude = 0, lat = 0, lon = 0, distance_km, depth_km, alert_after_s] = NUMBERS.map(read);
  const epicentre = choice === 'epicentre' ? { lat, lon } : undefined;
  return { magnitude, epicentre, distance_km, depth_km, alert_after_s };
}

export function ExerciseFields() {
  const t = publicDrillTexts.value;
  const link = currentUrl.value.searchParams;
  const [choice, setChoice] = useState(link.get('alert') ?? (link.has('lat') ? 'epicentre' : 'distance'));
  const alerts = useApi(alertsApi.list, { query: { limit: 200 } }).data.value?.items ?? [];
  const options = new Map([
    [choice, t.linked],
    ...Object.entries(t.simulated),
    ...alerts
      .filter(({ shaking }) => shaking)
      .map((each) => [each.id, `${each.raised_at.slice(0, 10)} ${formatAlertTitle(each, texts.value)}`] as const),
  ]);
  return (
    <>
      <SelectField
        label={t.earthquake}
        name="earthquake"
        value={choice}
        options={[...options]}
        onValueChange={setChoice}
      />
      {FIELDS[choice]?.map((name) => (
        <TextField
          key={name}
          label={t.fields[name]}
          name={name}
          type="number"
          step="any"
          required
          defaultValue={link.get(name) ?? ''}
        />
      ))}
    </>
  );
}
