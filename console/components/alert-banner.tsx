import { alertStartedAt } from '../../contracts/alerts/alert-period.ts';
import type { Alert } from '../../contracts/api/alerts.ts';
import { now } from '../api/clock.ts';
import { currentUser } from '../api/session.ts';
import { formatTimeOfDay, formatShortDate, roundDuration, type LocaleSettings } from '../format/times.ts';
import { userLocale, texts, type Texts } from '../i18n/texts.ts';
import { isCauseOpen } from '../live/active-alerts.ts';
import { isRaiseTimeUnknown } from '../live/raise-time.ts';
import { describeEnd } from './alert-text.ts';
import { Icon, severityIcon } from './icon.tsx';

/** Describes the alert's state: resolved, cancelled, unacknowledged, or who acknowledged it. */
export function describeAlertState(alert: Alert, t: Texts, localeSettings: LocaleSettings): string {
  const { acknowledged, state, warned_only: isWarnedOnly } = alert;
  if (state !== 'active') return describeEnd(alert, t);
  if (isWarnedOnly) return t.alert.outsideZones;
  if (acknowledged === null) return t.alert.unacknowledged;
  const { by, until, token_name: name = by } = acknowledged;
  const isMe = by === currentUser.value?.handle;
  if (until === null) return isMe ? t.alert.acknowledgedByYou : t.alert.acknowledgedBy(name);
  const clock = formatTimeOfDay(Date.parse(until), localeSettings, 'minute');
  return isMe ? t.alert.acknowledgedByYouUntil(clock) : t.alert.acknowledgedByUntil(name, clock);
}

export function needsAcknowledgement(alert: Alert): boolean {
  return isCauseOpen(alert) && alert.acknowledged === null;
}

/** A band is solid while its alert is unacknowledged, muted afterwards, and grey once the alert has ended. */
export function bandClassOf(alert: Alert): string {
  const actualVariant = alert.state === 'active' ? alert.severity.toLowerCase() : 'ended';
  const variant = alert.status === 'Actual' ? actualVariant : alert.status.toLowerCase();
  return `band band-${variant}${alert.state === 'active' && needsAcknowledgement(alert) ? '' : ' muted'}`;
}

export function AlertBanner({
  alert,
  alwaysShowState = false,
}: {
  readonly alert: Alert;
  readonly alwaysShowState?: boolean;
}) {
  const t = texts.value;
  const localeSettings = userLocale.value;
  const raisedAt = alert.past === true ? alertStartedAt(alert) : alert.raised_at;
  const raisedMs = Date.parse(raisedAt);
  const isUnacknowledged = needsAcknowledgement(alert);
  const timeLabel = isRaiseTimeUnknown(alert)
    ? t.alert.updatedAt
    : t.earthquake[alert.past === true ? 'beganAt' : 'raisedAt'];
  const isOld = now.value - raisedMs > 86_400_000;
  const clock = `${isOld ? `${formatShortDate(raisedMs, localeSettings, now.value)}, ` : ''}${formatTimeOfDay(raisedMs, localeSettings)}`;
  return (
    <div class={bandClassOf(alert)}>
      {alert.status !== 'Actual' && (
        <span class={`status status-${alert.status.toLowerCase()}`}>{t.status[alert.status]}</span>
      )}
      <Icon name={severityIcon(alert.severity, alert.status)} /> {t.severity[alert.severity]}{' '}
      {(alwaysShowState || !isUnacknowledged) && (
        <span class={alert.state === 'active' ? 'on' : 'outcome'}>{describeAlertState(alert, t, localeSettings)}</span>
      )}
      <time dateTime={raisedAt}>
        {timeLabel} {clock}, <span class="nowrap">{t.ago(roundDuration((now.value - raisedMs) / 1000))}</span>
      </time>
    </div>
  );
}
