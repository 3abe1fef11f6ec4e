import { formatClock } from '../format/times.ts';
import { hearing, listenNow } from '../live/live-alerts.ts';
import { reader, texts } from '../i18n/texts.ts';

/** Silence is not safety. */
export function Deaf() {
  const t = texts.value.now;
  const heard = hearing.value;
  const since = heard.state === 'deaf' ? heard.since : null;
  return (
    <div class="empty" role="alert">
      <h2>{t.deaf}</h2>
      <p>{since === null ? t.deafYet : t.deafSince(formatClock(since, reader.value))}</p>
      <button class="btn" onClick={listenNow}>
        {t.tryNow}
      </button>
    </div>
  );
}
