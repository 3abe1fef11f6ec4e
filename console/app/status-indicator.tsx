import { now } from '../api/clock.ts';
import { useResource } from '../api/use-resource.ts';
import { formatClock, roundDuration } from '../format/times.ts';
import { capitalise, health, loadHealth } from '../live/health.ts';
import { alertStreamStatus } from '../live/live-alerts.ts';
import { Icon } from '../components/icon.tsx';
import { healthTexts } from '../i18n/health.ts';
import { language, userLocale, texts } from '../i18n/texts.ts';

const HEALTH_INTERVAL_MS = 10_000;
const ICONS = { ok: 'online', warning: 'minor', setup: 'silent', unknown: 'silent', problem: 'cross' } as const;

/** Green only while the alert stream is connected and the pipeline can raise and deliver alerts. */
export function StatusIndicator() {
  useResource(`health ${language.value}`, loadHealth, HEALTH_INTERVAL_MS);
  const t = texts.value;
  const stream = alertStreamStatus.value;
  const { status = 'unknown', findings: [worst] = [], probed_at: probedAt = null } = health.value ?? {};
  if (stream.state !== 'live' && status !== 'problem') {
    const since = stream.state === 'connecting' ? null : stream.since;
    return (
      <span class="status-indicator" data-state={stream.state} role="status">
        <Icon name="silent" />
        <span>
          <b>
            {since === null
              ? t.frame.connecting
              : t.frame.disconnectedSince(formatClock(since, userLocale.value, 'minute'))}
          </b>
        </span>
      </span>
    );
  }
  const word = <b>{healthTexts.value.status[status]}</b>;
  return (
    <span class="status-indicator" data-state={stream.state} data-health={status} role="status">
      <Icon name={ICONS[status]} />
      {worst === undefined ? (
        <span>
          {word}
          {probedAt !== null && (
            <span class="more">
              {healthTexts.value.checked(t.span(roundDuration((now.value - Date.parse(probedAt)) / 1000)))}
            </span>
          )}
        </span>
      ) : (
        <a href="/" title={capitalise(worst.title)}>
          {word}
        </a>
      )}
    </span>
  );
}
