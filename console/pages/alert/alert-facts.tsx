import type { ComponentChildren } from 'preact';
import type { AlertPeriod } from '../../../contracts/alerts/alert-period.ts';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { now } from '../../api/clock.ts';
import { qualifyDuration } from '../../components/excursion-text.ts';
import { deviceLinkOfAlert } from '../../components/story/story-footer.tsx';
import { formatDateTimeWithSeconds } from '../../format/times.ts';
import { texts, userLocale } from '../../i18n/texts.ts';

/** A fact without a value is left out. */
export type AlertFact = readonly [label: string, value: ComponentChildren, note?: string | false];

interface AlertFactsProps {
  readonly alert: Alert;
  readonly period: AlertPeriod;
  readonly facts: readonly AlertFact[];
  readonly startLabel?: string | undefined;
}

export const formatFactTime = (at: string): string =>
  formatDateTimeWithSeconds(Date.parse(at), userLocale.value, now.value);

/** Lists the device, the given facts, and the times of the period. */
export function AlertFacts({ alert, period, facts, startLabel }: AlertFactsProps) {
  const { device, state } = alert;
  const t = texts.value;
  const words = t.excursion;
  const { started_at: startedAt, ended_at: endedAt, ended_after: endedAfter } = period;
  const durationS = state === 'active' ? (now.value - Date.parse(startedAt)) / 1000 : period.duration_s;
  const all: readonly AlertFact[] = [
    [words.device, device && <a href={deviceLinkOfAlert(device.id, alert)}>{device.name}</a>],
    ...facts,
    [startLabel ?? words.started, formatFactTime(startedAt)],
    [
      words.ended,
      endedAt && formatFactTime(endedAt),
      endedAfter !== undefined && words.orEarlier(formatFactTime(endedAfter)),
    ],
    [
      words.duration,
      durationS === null ? null : qualifyDuration(durationS, period, t),
      state === 'active' && words.ongoing,
    ],
  ];
  return (
    <dl class="excursion-facts">
      {all
        .filter(([, content]) => content !== null && content !== undefined)
        .map(([label, content, note]) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>
              {content} {Boolean(note) && <small>{note}</small>}
            </dd>
          </div>
        ))}
    </dl>
  );
}
