import type { NotificationRoute } from '../../../contracts/operations/routes.ts';
import { RESIDENT_LANGUAGES } from '../../../core/residents/wording.ts';
import { ROLES } from '../../../core/roles.ts';
import { CaseWarnings } from '../../components/case-warnings.tsx';
import { TagPicker } from '../../components/fleet-pickers.tsx';
import { Checkbox, SelectField, TextField } from '../../components/form.tsx';
import { Picker } from '../../components/picker.tsx';
import { routeFormTexts } from '../../i18n/route-form.ts';
import { languageOptions, texts } from '../../i18n/texts.ts';
import { showsSeismic } from '../../live/overview.ts';
import { isEmailAddress, parseAddressList } from './address-list.ts';
import { RouteFormatter } from './describe-route.ts';
import type { RouteEditorChoices } from './route-editor-choices.ts';
import { findAccountByEmail, withPeople } from './route-recipients.ts';

interface Props {
  readonly route: NotificationRoute;
  readonly choices: RouteEditorChoices;
  readonly change: (route: NotificationRoute) => void;
}

/** The name of a route that has none: who or what it notifies. */
export function defaultRouteName(route: NotificationRoute, choices: RouteEditorChoices): string {
  const t = routeFormTexts.value;
  // Only the local part: operators can read a route's name, but not the addresses of accounts.
  const to = withPeople(
    route,
    route.to.people.map((person) => person.split('@')[0] ?? ''),
  ).to;
  const description = new RouteFormatter(route, choices, texts.value);
  const hasAudience = description.usesAudience() && to.people.length + to.roles.length > 0;
  return (hasAudience ? t.defaultName(description.audience(to)) : t.defaultChannelName(description.channels())).slice(
    0,
    100,
  );
}

/** A username cannot contain a colon. */
const roleValue = (role: string): string => `role:${role}`;

/** The parts of a route that take several values, and its name. */
export function RouteFields({ route, choices, change }: Props) {
  const t = routeFormTexts.value;
  const addresses = route.to.people.filter(isEmailAddress);
  const setRecipients = (values: readonly string[]): void => {
    const roles = ROLES.filter((role) => values.includes(roleValue(role)));
    const people = values
      .filter((value) => !roles.some((role) => roleValue(role) === value))
      .flatMap((value) => (parseAddressList(value).length > 0 ? parseAddressList(value) : [value]))
      .map((value) => findAccountByEmail(choices.people, value)?.handle ?? value);
    // A new colleague has neither a password nor the operator role, so could not acknowledge otherwise.
    const isFirstAddress = addresses.length === 0 && people.some(isEmailAddress);
    change(
      withPeople({ ...route, to: { people, roles }, ...(isFirstAddress && { acknowledge_by_link: true }) }, people),
    );
  };
  const setList = (name: 'rules' | 'tags') => (values: readonly string[]) =>
    change({ ...route, [name]: values.length === 0 ? undefined : [...values] });
  return (
    <div class="route-fields">
      {new RouteFormatter(route, choices, texts.value).usesAudience() && (
        <Picker
          label={t.recipients}
          placeholder={t.recipientsPlaceholder}
          hint={addresses.length === 0 ? t.recipientsHint : t.newAccounts(addresses.join(', '))}
          values={[...route.to.roles.map(roleValue), ...route.to.people]}
          options={[
            ...ROLES.map((role) => ({ value: roleValue(role), label: texts.value.routes.roles[role] })),
            ...choices.people.map(({ handle, name, email }) => ({
              value: handle,
              label: name || handle,
              detail: email ?? undefined,
            })),
          ]}
          acceptsText={(text) => parseAddressList(text).length > 0}
          onChange={setRecipients}
        />
      )}
      <TextField
        label={t.name}
        name="name"
        maxLength={100}
        autocomplete="off"
        placeholder={defaultRouteName(route, choices)}
        value={route.name}
        onValueChange={(name) => change({ ...route, name })}
      />
      <Picker
        label={t.rules}
        placeholder={t.allRules}
        values={route.rules ?? []}
        options={choices.rules
          .filter(({ definition }) => definition['emits'] !== 'trigger')
          .map(({ id, headline }) => ({ value: id, label: headline, detail: id }))}
        onChange={setList('rules')}
      />
      <TagPicker
        label={t.tags}
        placeholder={t.allDevices}
        hint={route.tags && showsSeismic.value ? t.tagsHint : undefined}
        values={route.tags ?? []}
        onChange={setList('tags')}
      />
      <CaseWarnings tags={route.tags ?? []} />
      <RouteLocale route={route} change={change} />
      {showsSeismic.value && route.kinds?.includes('quorum') !== false && route.tags === undefined && (
        <RouteDrills route={route} change={change} />
      )}
    </div>
  );
}

function RouteLocale({ route, change }: Omit<Props, 'choices'>) {
  const t = routeFormTexts.value;
  const timeZones = new Set([route.time_zone, 'Etc/UTC', ...Intl.supportedValuesOf('timeZone')]);
  timeZones.delete('UTC');
  return (
    <>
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
    </>
  );
}

function RouteDrills({ route, change }: Omit<Props, 'choices'>) {
  const t = routeFormTexts.value;
  const getsExercises = route.status.includes('Exercise');
  return (
    <div class="field">
      <Checkbox
        label={t.drills}
        name="drills"
        checked={getsExercises || route.drills === true}
        disabled={getsExercises}
        onToggle={(isChecked) => change({ ...route, drills: isChecked || undefined })}
      />
      <small>{t.drillsHint}</small>
    </div>
  );
}
