import { RESIDENT_LANGUAGES } from '../../../core/residents/wording.ts';
import { Checkbox, Field, SelectField, TextField } from '../../components/form.tsx';
import { MinIntensitySelect } from '../../components/min-intensity.tsx';
import { routeFormTexts } from '../../i18n/route-form.ts';
import { languageOptions, texts } from '../../i18n/texts.ts';
import { showsSeismic } from '../../live/overview.ts';
import { carriesAcknowledgeLink } from './channel-traits.ts';
import { defaultRouteName } from './default-route.ts';
import type { RouteFieldProps } from './route-editor-choices.ts';

/** How a route's messages are written and sent. */
export function RouteOptions({ route, choices, change }: RouteFieldProps) {
  const t = routeFormTexts.value;
  const used = [route, ...route.escalation].flatMap(({ channels = [] }) => channels);
  const linking = choices.channels.filter((channel) => used.includes(channel.id) && carriesAcknowledgeLink(channel));
  const replying = linking.find(({ settings }) => settings.replies === true);
  const timeZones = new Set([route.time_zone, 'Etc/UTC', ...Intl.supportedValuesOf('timeZone')]);
  timeZones.delete('UTC');
  return (
    <fieldset>
      <legend>{t.messages}</legend>
      <Checkbox
        class="whole-row"
        label={texts.value.routes.allClear}
        name="all_clear"
        checked={route.all_clear === true}
        onToggle={(isChecked) => change({ ...route, all_clear: isChecked })}
      />
      {linking.length > 0 && (
        <div class="field whole-row">
          <Checkbox
            label={t.byLink}
            name="acknowledge_by_link"
            checked={route.acknowledge_by_link === true}
            onToggle={(isChecked) => change({ ...route, acknowledge_by_link: isChecked || undefined })}
          />
          {replying && route.acknowledge_by_link !== true && <small>{t.repliesNeedLink(replying.name)}</small>}
        </div>
      )}
      <Checkbox
        class="whole-row"
        label={t.everyCrossing}
        name="every_crossing"
        checked={route.every_crossing === true}
        onToggle={(isChecked) => change({ ...route, every_crossing: isChecked || undefined })}
      />
      <TextField
        label={t.name}
        name="name"
        maxLength={100}
        autocomplete="off"
        placeholder={defaultRouteName(route, choices)}
        value={route.name}
        onValueChange={(name) => change({ ...route, name })}
      />
      <TextField
        label={t.summary}
        hint={t.summaryHint}
        name="summary_at"
        type="time"
        value={route.summary_at ?? ''}
        onValueChange={(time) => change({ ...route, summary_at: time || undefined })}
      />
      <SelectField
        label={t.language}
        hint={t.languageHint}
        name="language"
        value={route.language ?? ''}
        options={[['', t.ofInstallation], ...languageOptions]}
        onValueChange={(value) => change({ ...route, language: RESIDENT_LANGUAGES.find((each) => each === value) })}
      />
      <SelectField
        label={t.timeZone}
        name="time_zone"
        value={route.time_zone}
        options={[['UTC', t.ofInstallation], ...[...timeZones].sort().map((zone) => [zone, zone] as const)]}
        onValueChange={(value) => change({ ...route, time_zone: value })}
      />
    </fieldset>
  );
}

/** Shown if the route can match earthquakes, and the installation has them or the option is set. */
export function EarthquakeOptions({ route, change }: RouteFieldProps) {
  const t = routeFormTexts.value;
  const canMatch = route.kinds?.includes('quorum') !== false && route.tags === undefined;
  const isOffered = canMatch && showsSeismic.value;
  const getsExercises = route.status.includes('Exercise');
  return (
    <>
      {(isOffered || (canMatch && route.min_intensity !== undefined)) && (
        <Field label={texts.value.routes.minIntensity.ofRoute}>
          <MinIntensitySelect
            value={route.min_intensity}
            change={(chosen) => change({ ...route, min_intensity: chosen })}
          />
        </Field>
      )}
      {(isOffered || route.urgency_by_shaking === true) && (
        <Checkbox
          class="whole-row"
          label={t.urgencyByShaking}
          name="urgency_by_shaking"
          checked={route.urgency_by_shaking === true}
          onToggle={(isChecked) => change({ ...route, urgency_by_shaking: isChecked || undefined })}
        />
      )}
      {isOffered && (
        <div class="field whole-row">
          <Checkbox
            label={t.drills}
            name="drills"
            checked={getsExercises || route.drills === true}
            disabled={getsExercises}
            onToggle={(isChecked) => change({ ...route, drills: isChecked || undefined })}
          />
          <small>{t.drillsHint}</small>
        </div>
      )}
    </>
  );
}
