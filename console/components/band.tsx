import type { Alert } from '../../contracts/api/alerts.ts';
import { now } from '../api/clock.ts';
import { me } from '../api/session.ts';
import { formatClock, formatDay, spanOf, type Reader } from '../format/times.ts';
import { reader, texts, type Texts } from '../i18n/texts.ts';
import { Icon, severityIcon } from './icon.tsx';

/** Who is on it, or that nobody is. */
export function whoIsOnIt({ acknowledged, state, warned_only: isWarnedOnly }: Alert, t: Texts, read: Reader): string {
  if (state === 'cancelled') return t.alert.cancelled;
  if (state === 'cleared') return t.alert.over;
  if (isWarnedOnly) return t.alert.outsideZones;
  if (acknowledged === null) return t.alert.nobody;
  const { by, until } = acknowledged;
  const isMe = by === me.value?.handle;
  if (until === null) return isMe ? t.alert.youAreOnIt : t.alert.onIt(by);
  const clock = formatClock(Date.parse(until), read, 'minute');
  return isMe ? t.alert.youAreOnItUntil(clock) : t.alert.onItUntil(by, clock);
}

export function needsSomebody({ state, acknowledged }: Alert): boolean {
  return state === 'active' && acknowledged === null;
}

/** The head of an alert: solid until somebody is on it, and soft from then on. */
export function Band({ alert, says = false }: { readonly alert: Alert; readonly says?: boolean }) {
  const t = texts.value;
  const read = reader.value;
  const raisedAt = alert.past === true ? alert.began_at : alert.raised_at;
  const raisedMs = Date.parse(raisedAt);
  const isOpen = needsSomebody(alert);
  const look = alert.status === 'Actual' ? alert.severity.toLowerCase() : alert.status.toLowerCase();
  const isOld = now.value - raisedMs > 86_400_000;
  const clock = `${isOld ? `${formatDay(raisedMs, read, now.value)}, ` : ''}${formatClock(raisedMs, read)}`;
  return (
    <div class={`band band-${look}${isOpen ? '' : ' taken'}`}>
      {alert.status !== 'Actual' && (
        <span class={`status status-${alert.status.toLowerCase()}`}>{t.status[alert.status]}</span>
      )}
      <Icon name={severityIcon(alert.severity, alert.status)} /> {t.severity[alert.severity]}{' '}
      {(says || !isOpen) && (
        <span class={alert.state === 'active' ? 'on' : 'outcome'}>{whoIsOnIt(alert, t, read)}</span>
      )}
      <time dateTime={raisedAt}>
        {t.earthquake[alert.past === true ? 'beganAt' : 'raisedAt']} {clock},{' '}
        <span class="nowrap">{t.ago(spanOf((now.value - raisedMs) / 1000))}</span>
      </time>
    </div>
  );
}
