import type { NotificationRoute } from '../../../contracts/operations/routes.ts';
import { routeFormTexts } from '../../i18n/route-form.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { RouteFormatter } from './describe-route.ts';
import type { RouteFieldProps } from './route-editor-choices.ts';

/** A route in words: whom it notifies of what and when, then its escalation and its other settings. */
export function RouteSentence({ route, choices }: Omit<RouteFieldProps, 'change'>) {
  const t = texts.value.routes;
  const description = new RouteFormatter(route, choices, texts.value);
  const { schedule, tags } = route;
  const scope = [description.rules(), tags && routeFormTexts.value.withTags(t.or(tags))].filter(Boolean);
  const isOtherTimeZone = schedule !== undefined && schedule.time_zone !== userLocale.value.timeZone;
  // The notifier does not escalate a route with a daily summary.
  const steps = route.summary_at === undefined ? route.escalation.toSorted((a, b) => a.after_s - b.after_s) : [];
  const notes = description.notes(userLocale.value.timeZone);
  return (
    <div class="sentence">
      <p>
        {t.notify} <Recipients description={description} to={route.to} channels={route.channels} /> {t.of}{' '}
        <b>{[description.filter(), ...scope].join(' ')}</b> {t.at} <b>{description.zones()}</b>,{' '}
        <b>{description.schedule()}</b>
        {isOtherTimeZone && ` (${schedule.time_zone})`}.
      </p>
      {steps.map(({ after_s: afterS, to, channels = route.channels }, index) => (
        <p key={index}>
          {t.unacknowledgedWithin} <b>{description.duration(afterS)}</b>, {t.notify.toLowerCase()}{' '}
          <Recipients description={description} to={to} channels={channels} />.
        </p>
      ))}
      {notes.length > 0 && <p>{notes.join(' ')}</p>}
    </div>
  );
}

interface RecipientsProps extends Pick<NotificationRoute, 'to' | 'channels'> {
  readonly description: RouteFormatter;
}

function Recipients({ description, to, channels }: RecipientsProps) {
  const by = <b>{description.channels(channels)}</b>;
  if (!description.usesAudience(channels)) return by;
  return (
    <>
      <b>{description.audience(to, channels)}</b> {texts.value.routes.by} {by}
    </>
  );
}
