import { useEffect, useState } from 'preact/hooks';
import { newest } from '../live/live-alerts.ts';
import { texts } from '../i18n/texts.ts';

const EVERY_MS = 5000;

/** Reads new alerts out to whoever does not see them; at most one each five seconds, because each one interrupts. */
export function Announcer() {
  const [said, say] = useState('');
  useEffect(() => {
    let last = -Infinity;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const end = newest.subscribe((alert) => {
      if (alert?.kind !== 'raised') return;
      clearTimeout(timer);
      const { severity, status, headline } = alert;
      const t = texts.peek();
      const title = status === 'Actual' ? headline : `${t.status[status]}: ${headline}`;
      timer = setTimeout(
        () => {
          last = performance.now();
          say(t.alert.raised(t.severity[severity], title));
        },
        Math.max(0, last + EVERY_MS - performance.now()),
      );
    });
    return () => {
      clearTimeout(timer);
      end();
    };
  }, []);
  return (
    <div class="sr" aria-live="assertive">
      {said}
    </div>
  );
}
