import type { ComponentChildren } from 'preact';
import type { Notified, NotifiedChannel } from '../../../contracts/api/metric-alerting.ts';
import { WEEK_MIN } from '../../../core/detection/rules/active-hours.ts';
import { hasRole } from '../../api/permissions.ts';
import { formatDurationText } from '../../format/duration-text.ts';
import { formatHoursAndMinutes, formatSchedule } from '../../format/schedule.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { valueTexts } from '../../i18n/value.ts';
import { channelIcon } from '../channel-icon.ts';
import { Icon } from '../icon.tsx';
import type { ShownValue } from './shown-value.ts';

interface NotifiedListProps {
  /** Null without a device, on which the routes depend. */
  readonly notified: Notified | null;
  /** Named in the title, because other devices of a wider limit can have other routes. */
  readonly device: ShownValue['device'] | undefined;
  /** The severity, which decides between the routes. */
  readonly children: ComponentChildren;
}

export function NotifiedList({ notified, device, children }: NotifiedListProps) {
  const t = valueTexts.value.notified;
  const status = device?.status ?? 'Actual';
  if (notified === null) return <div class="value-notified">{children}</div>;
  const { channels, uncovered_minutes: uncoveredMin } = notified;
  const isNeverCovered = uncoveredMin === WEEK_MIN;
  return (
    <div class="value-notified">
      <div>
        <h3>{t.title(device?.name ?? device?.id ?? '')}</h3>
        {children}
      </div>
      <ul>
        {channels.map((channel, index) => (
          <li key={index}>
            <Icon name={channelIcon(channel.kind)} />
            <b>{channel.name ?? t.kinds[channel.kind]}</b> <small>{describeDelivery(channel)}</small>
          </li>
        ))}
        {uncoveredMin > 0 && (
          <li class="is-nobody">
            <Icon name="moderate" />
            <b>{isNeverCovered && channels.length > 0 ? t.nobodyAtOnce : t.nobody}</b>{' '}
            {!isNeverCovered && <small>{t.perWeek(formatHoursAndMinutes(uncoveredMin))}</small>}
          </li>
        )}
      </ul>
      {hasRole('admin') && (
        <p class="small">
          <a href="/settings/channels">{t.change}</a>
        </p>
      )}
      {status !== 'Actual' && <p class="small quiet">{t.alertMode(texts.value.status[status])}</p>}
    </div>
  );
}

function describeDelivery({
  people,
  failing,
  schedule,
  summary_at: summaryAt,
  after_s: afterS,
}: NotifiedChannel): string {
  const t = valueTexts.value.notified;
  const isOtherTimeZone = schedule !== undefined && schedule.time_zone !== userLocale.value.timeZone;
  const details = [
    failing && t.failing,
    people > 0 && t.people(people),
    schedule && formatSchedule(schedule, texts.value),
    isOtherTimeZone && schedule.time_zone,
    summaryAt !== undefined && t.summary,
    afterS !== undefined && t.escalation(formatDurationText(afterS)),
  ];
  return details.filter(Boolean).join(' · ') || t.always;
}
