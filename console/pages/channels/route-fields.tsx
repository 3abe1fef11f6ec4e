import type { NotificationRoute, RouteRecipients } from '../../../contracts/operations/routes.ts';
import { CaseWarnings } from '../../components/case-warnings.tsx';
import { TagPicker } from '../../components/fleet-pickers.tsx';
import { Checkbox, SelectField, type SelectOption } from '../../components/form.tsx';
import { Picker } from '../../components/picker.tsx';
import { ZonePicker } from '../../components/zone-fields.tsx';
import { routeFormTexts } from '../../i18n/route-form.ts';
import { texts } from '../../i18n/texts.ts';
import { capitalise } from '../../live/health.ts';
import { showsSeismic } from '../../live/overview.ts';
import { isEmailAddress } from './address-list.ts';
import { describeMinimum, MINIMUMS, RouteFormatter } from './describe-route.ts';
import { EscalationFields } from './escalation-fields.tsx';
import { AudiencePicker, ChannelPicker } from './recipient-fields.tsx';
import type { RouteFieldProps } from './route-editor-choices.ts';
import { EarthquakeOptions, RouteOptions } from './route-options.tsx';
import { ScheduleFields } from './schedule-fields.tsx';

/** Every field of a route that the console edits. */
export function RouteFields(props: RouteFieldProps) {
  return (
    <div class="route-fields">
      <RecipientFields {...props} />
      <ScheduleFields {...props} />
      <AlertFields {...props} />
      {props.route.summary_at === undefined && <EscalationFields {...props} />}
      <RouteOptions {...props} />
    </div>
  );
}

function RecipientFields({ route, choices, change }: RouteFieldProps) {
  const t = routeFormTexts.value;
  const setAudience = (to: RouteRecipients): void => {
    // A new colleague has neither a password nor the operator role, so could not acknowledge otherwise.
    const isFirstAddress = !route.to.people.some(isEmailAddress) && to.people.some(isEmailAddress);
    change({ ...route, to, ...(isFirstAddress && { acknowledge_by_link: true }) });
  };
  return (
    <fieldset>
      <legend>{t.who}</legend>
      <ChannelPicker
        label={t.channels}
        hint={route.every_channel ? undefined : t.channelsHint}
        error={route.channels.length === 0 ? t.noChannel : undefined}
        channels={choices.channels.filter(({ settings }) => settings.call !== true)}
        values={route.channels}
        onChange={(ids) => change({ ...route, channels: [...ids] })}
      />
      {new RouteFormatter(route, choices, texts.value).usesAudience() && (
        <AudiencePicker to={route.to} people={choices.people} change={setAudience} />
      )}
      {route.channels.length > 1 && (
        <Checkbox
          class="whole-row"
          label={t.everyChannel}
          checked={route.every_channel}
          onToggle={(isChecked) => change({ ...route, every_channel: isChecked })}
        />
      )}
    </fieldset>
  );
}

function AlertFields(props: RouteFieldProps) {
  const { route, choices, change } = props;
  const t = routeFormTexts.value;
  const setList = (name: 'zones' | 'rules' | 'tags') => (values: readonly string[]) =>
    change({ ...route, [name]: values.length === 0 ? undefined : [...values] });
  return (
    <fieldset>
      <legend>{t.what}</legend>
      <SeverityField {...props} />
      <ZonePicker
        zones={choices.zones}
        placeholder={choices.zones.words.all}
        values={route.zones ?? []}
        onChange={setList('zones')}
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
      <EarthquakeOptions {...props} />
    </fieldset>
  );
}

const EARTHQUAKES = 'quakes';
/** Kinds of rules that only the API can choose. */
const OTHER_KINDS = 'other';

function filterOf({ kinds, min_severity: minimum }: NotificationRoute): string {
  if (kinds === undefined) return minimum ?? '';
  return kinds.join() === 'quorum' && minimum === undefined ? EARTHQUAKES : OTHER_KINDS;
}

function SeverityField({ route, choices, change }: RouteFieldProps) {
  const t = texts.value.routes;
  const chosen = filterOf(route);
  // Minor and above is as good as every alert.
  const minimums = MINIMUMS.filter((minimum) => minimum !== 'Minor' || minimum === chosen);
  const options: SelectOption[] = [
    ['', t.every],
    ...minimums.map((minimum): SelectOption => [minimum, describeMinimum(minimum, texts.value)]),
  ];
  if (showsSeismic.value || chosen === EARTHQUAKES) options.push([EARTHQUAKES, t.quakes]);
  if (chosen === OTHER_KINDS) options.push([chosen, new RouteFormatter(route, choices, texts.value).filter()]);
  const choose = (value: string): void => {
    if (value === OTHER_KINDS) return;
    const minimum = MINIMUMS.find((each) => each === value);
    change({ ...route, min_severity: minimum, kinds: value === EARTHQUAKES ? ['quorum'] : undefined });
  };
  return (
    <SelectField
      label={routeFormTexts.value.severity}
      name="min_severity"
      value={chosen}
      options={options.map(([value, text = '']) => [value, capitalise(text)])}
      onValueChange={choose}
    />
  );
}
