import { useEffect, useState } from 'preact/hooks';
import { latestTransition } from '../live/live-alerts.ts';
import { texts } from '../i18n/texts.ts';

const MIN_INTERVAL_MS = 5000;

/**
 * Announces new alerts to screen readers, at most once every five seconds because each announcement interrupts the
 * user.
 */
export function AlertAnnouncer() {
  const [announcement, setAnnouncement] = useState('');
  useEffect(() => {
    let last = -Infinity;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const unsubscribe = latestTransition.subscribe((alert) => {
      if (alert?.kind !== 'raised') return;
      clearTimeout(timer);
      const { severity, status, headline } = alert;
      const t = texts.peek();
      const title = status === 'Actual' ? headline : `${t.status[status]}: ${headline}`;
      timer = setTimeout(
        () => {
          last = performance.now();
          setAnnouncement(t.alert.raised(t.severity[severity], title));
        },
        Math.max(0, last + MIN_INTERVAL_MS - performance.now()),
      );
    });
    return () => {
      clearTimeout(timer);
      unsubscribe();
    };
  }, []);
  return (
    <div class="sr" aria-live="assertive">
      {announcement}
    </div>
  );
}
