import { DAYS, type WeeklySchedule } from '../../../core/detection/rules/active-hours.ts';
import { SelectField, TextField } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { listTimeZones } from '../../format/days.ts';
import { routeFormTexts } from '../../i18n/route-form.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import type { RouteFieldProps } from './route-editor-choices.ts';

type Window = WeeklySchedule['windows'][number];

const MAX_WINDOWS = 21;
const OFFICE_HOURS: Window = { days: ['mon', 'tue', 'wed', 'thu', 'fri'], from: '08:00', to: '18:00' };
const WEEKEND: Window = { days: ['sat', 'sun'], from: '00:00', to: '24:00' };

/** The hours and days in which a route notifies. Without any, it always does. */
export function ScheduleFields({ route, change }: RouteFieldProps) {
  const t = routeFormTexts.value.hours;
  const { windows = [], time_zone: timeZone = userLocale.value.timeZone } = route.schedule ?? {};
  const save = (next: readonly Window[], zone = timeZone): void =>
    change({ ...route, schedule: next.length === 0 ? undefined : { time_zone: zone, windows: [...next] } });
  return (
    <fieldset>
      <legend>{t.title}</legend>
      {windows.map((window, index) => (
        <WindowRow
          key={index}
          window={window}
          change={(next) => save(windows.with(index, next))}
          remove={() => save(windows.toSpliced(index, 1))}
        />
      ))}
      <p class="whole-row small soft">
        {windows.length === 0 ? t.always : t.hint}{' '}
        {windows.length < MAX_WINDOWS && (
          <button
            type="button"
            class="link"
            onClick={() => save([...windows, windows.length === 0 ? OFFICE_HOURS : WEEKEND])}
          >
            {windows.length === 0 ? t.choose : t.add}
          </button>
        )}
      </p>
      {windows.length > 0 && (
        <SelectField
          label={t.timeZone}
          value={timeZone}
          options={listTimeZones(timeZone).map((zone) => [zone, zone])}
          onValueChange={(zone) => save(windows, zone)}
        />
      )}
    </fieldset>
  );
}

interface WindowProps {
  readonly window: Window;
  readonly change: (window: Window) => void;
  readonly remove: () => void;
}

function WindowRow({ window, change, remove }: WindowProps) {
  const t = routeFormTexts.value.hours;
  const { days, from, to } = window;
  const toggle = (toggled: Window['days'][number]): void =>
    change({ ...window, days: DAYS.filter((day) => days.includes(day) !== (day === toggled)) });
  return (
    <div class="whole-row route-part">
      <div class="field">
        {t.days}
        <span class="switch" role="group" aria-label={t.days}>
          {DAYS.map((day) => (
            <button key={day} type="button" aria-pressed={days.includes(day)} onClick={() => toggle(day)}>
              {texts.value.routes.days[day]}
            </button>
          ))}
        </span>
        {days.length === 0 && <small class="field-error">{t.noDays}</small>}
      </div>
      <TextField
        label={t.from}
        type="time"
        required
        value={from}
        onValueChange={(time) => change({ ...window, from: time })}
      />
      {/* A time input has no 24:00, which is how a schedule writes the end of a day. */}
      <TextField
        label={t.to}
        type="time"
        required
        value={to === '24:00' ? '00:00' : to}
        error={from === to && from !== '' ? t.sameTime : undefined}
        onValueChange={(time) => change({ ...window, to: time === '00:00' ? '24:00' : time })}
      />
      <button type="button" class="btn bare square" aria-label={t.remove} title={t.remove} onClick={remove}>
        <Icon name="cross" />
      </button>
    </div>
  );
}
