import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import type { Delivery } from '../../../contracts/api/notifications.ts';
import { Panel } from '../../components/layout.tsx';
import { formatClock, formatTimeZone } from '../../format/times.ts';
import { medianNotifiedAt } from '../../components/use-deliveries.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { buildTimeline } from './timeline-events.ts';

const MINUTE_MS = 60_000;

interface TimelineProps {
  readonly alert: AlertDetails;
  /** The alert's notification deliveries. */
  readonly deliveries: readonly Delivery[];
}

export function AlertTimeline({ alert, deliveries }: TimelineProps) {
  const t = texts.value;
  const localeSettings = userLocale.value;
  const events = buildTimeline({ alert, halfNotifiedMs: medianNotifiedAt(deliveries) }, t, localeSettings.locale);
  return (
    <Panel id="line" title={t.alertPage.timeline} aside={formatTimeZone(Date.parse(alert.began_at), localeSettings)}>
      <ol class="line">
        {events.map(({ atMs, text, more, isKey }, index) => {
          const before = events[index - 1]?.atMs;
          const isSameMinute = before !== undefined && Math.floor(before / MINUTE_MS) === Math.floor(atMs / MINUTE_MS);
          const clock = formatClock(atMs, localeSettings, 'tenth');
          return (
            <li key={`${atMs} ${text}`} class={isKey ? 'key' : undefined}>
              <time dateTime={new Date(atMs).toISOString()}>{isSameMinute ? clock.slice(-4) : clock}</time>
              <i />
              <span>
                {text} {more !== undefined && <small>{more}</small>}
              </span>
            </li>
          );
        })}
      </ol>
    </Panel>
  );
}
