import type { ComponentChildren } from 'preact';
import { now } from '../api/clock.ts';
import { useResource } from '../api/use-resource.ts';
import { Icon } from '../components/icon.tsx';
import { formatTimeOfDay, formatUtc, formatTimeZone, roundDuration } from '../format/times.ts';
import { healthTexts } from '../i18n/health.ts';
import { language, userLocale, texts } from '../i18n/texts.ts';
import { areFindingsOpen, capitalise, health, loadHealth } from '../live/health.ts';
import { alertStreamStatus } from '../live/live-alerts.ts';
import { loadOverview, overview } from '../live/overview.ts';
import { AlertStrip } from './alert-strip.tsx';
import { homePath } from './front-page.ts';
import { Logo } from './logo.tsx';
import { BottomTabs, SectionNav, TopNav } from './navigation.tsx';
import { currentUrl } from './router.ts';
import { SearchButton } from './search/search-button.tsx';
import { toggleTheme } from './theme.ts';
import { UserMenu } from './user-menu.tsx';

const HEALTH_INTERVAL_MS = 10_000;
const ICONS = { ok: 'online', warning: 'warning', setup: 'silent', unknown: 'silent', problem: 'severe' } as const;

/** Green only while the alert stream is connected and the pipeline can raise and deliver alerts. */
function StatusIndicator() {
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
              : t.frame.disconnectedSince(formatTimeOfDay(since, userLocale.value, 'minute'))}
          </b>
        </span>
      </span>
    );
  }
  // The demo needs neither a channel nor a rule for real alerts.
  const isDemo = status === 'setup' && overview.value?.only_demo === true;
  const word = <b>{healthTexts.value.status[isDemo ? 'demo' : status]}</b>;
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
        <a
          href={homePath.value}
          title={capitalise(worst.title, worst.device_names)}
          onClick={() => (areFindingsOpen.value = true)}
        >
          {word}
        </a>
      )}
    </span>
  );
}

const NEW_SENSORS_INTERVAL_MS = 30_000;

/** The layout around every page: navigation, search, status indicator, clock and user menu. */
export function AppLayout({ children }: { readonly children: ComponentChildren }) {
  const t = texts.value.frame;
  const { pathname } = currentUrl.value;
  // Every page adapts to the kind of fleet. The front page polls it itself, and the device list shows its new sensors.
  useResource(
    pathname === '/' ? undefined : pathname,
    loadOverview,
    pathname === '/devices' ? NEW_SENSORS_INTERVAL_MS : undefined,
  );
  return (
    <>
      <a class="skip" href="#main">
        {t.skipToContent}
      </a>
      <header class="top">
        <a class="brand" href="/">
          <Logo />
          Telltale
        </a>
        <TopNav />
        <div class="top-end">
          <SearchButton />
          <StatusIndicator />
          <Clock />
          <button class="btn bare square theme" aria-label={t.theme} onClick={toggleTheme}>
            <Icon name="theme" />
          </button>
          <UserMenu />
        </div>
      </header>
      <AlertStrip />
      <SectionNav />
      {children}
      <BottomTabs />
    </>
  );
}

function Clock() {
  const ms = now.value;
  return (
    <time class="clock" dateTime={new Date(ms).toISOString()} title={formatUtc(ms)}>
      {formatTimeOfDay(ms, userLocale.value)} <span>{formatTimeZone(ms, userLocale.value)}</span>
    </time>
  );
}
