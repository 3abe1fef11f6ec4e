import { formatTimeOfDay } from '../format/times.ts';
import { alertStreamStatus, reconnectAlertStream } from '../live/live-alerts.ts';
import { userLocale, texts } from '../i18n/texts.ts';

/** Warns that the alert stream is disconnected, so that an empty list is not mistaken for "no alerts". */
export function DisconnectedNotice() {
  const t = texts.value.now;
  const stream = alertStreamStatus.value;
  const since = stream.state === 'disconnected' ? stream.since : null;
  return (
    <div class="empty" role="alert">
      <h2>{since === null ? t.notConnected : t.disconnected}</h2>
      <p>{since === null ? t.connecting : t.disconnectedSince(formatTimeOfDay(since, userLocale.value))}</p>
      <button class="btn" onClick={reconnectAlertStream}>
        {t.tryNow}
      </button>
    </div>
  );
}
