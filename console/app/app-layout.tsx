import type { ComponentChildren } from 'preact';
import { version } from '../../package.json';
import { now } from '../api/clock.ts';
import { currentUser, signOut } from '../api/session.ts';
import { useResource } from '../api/use-resource.ts';
import { Checkbox, Field } from '../components/form.tsx';
import { Icon } from '../components/icon.tsx';
import { PlaceAttribution } from '../components/place-credit.tsx';
import { formatTimeOfDay, formatUtc, formatTimeZone, roundDuration } from '../format/times.ts';
import { activeAlertTexts } from '../i18n/active-alerts.ts';
import { chartTexts } from '../i18n/charts.ts';
import { healthTexts } from '../i18n/health.ts';
import { language, languages, userLocale, setTemperatureUnit, texts } from '../i18n/texts.ts';
import { capitalise, health, loadHealth } from '../live/health.ts';
import { alertStreamStatus } from '../live/live-alerts.ts';
import { fleetViews, loadOverview, overview } from '../live/overview.ts';
import { isPushSupported, enablePush, needsHomeScreenInstall } from '../live/push.ts';
import { chooseAccountLanguage } from './account-language.ts';
import { isAlertSoundOn, setAlertSound } from './alert-sound.ts';
import { alertCountAttributes, AlertStrip } from './alert-strip.tsx';
import { Logo } from './logo.tsx';
import { findManualUrl } from './manual.ts';
import { findPage, isListed, accessibleSections, PAGES, type NavSection } from './pages.tsx';
import { currentUrl } from './router.ts';
import { toggleTheme } from './theme.ts';
import { showToast, showErrorToast } from './toast.tsx';

const HEALTH_INTERVAL_MS = 10_000;
const ICONS = { ok: 'online', warning: 'minor', setup: 'silent', unknown: 'silent', problem: 'severe' } as const;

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
        <a href="/" title={capitalise(worst.title, worst.device_names)}>
          {word}
        </a>
      )}
    </span>
  );
}

const NEW_SENSORS_INTERVAL_MS = 30_000;

/** The layout around every page: navigation, status indicator, clock and user menu. */
export function AppLayout({ children }: { readonly children: ComponentChildren }) {
  const t = texts.value.frame;
  const { pathname } = currentUrl.value;
  const section = findPage(pathname)?.section;
  // Every page adapts to the kind of fleet. The overview page polls it itself, and the device list shows its new sensors.
  useResource(
    section === 'now' ? undefined : pathname,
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
        <nav class="nav" aria-label={t.pages}>
          {accessibleSections().map(({ section: each, path }) => (
            <a
              key={each}
              href={path}
              aria-current={each === section ? 'page' : undefined}
              {...(each === 'alerts' && alertCountAttributes())}
            >
              {t[each]}
            </a>
          ))}
        </nav>
        <div class="top-end">
          <StatusIndicator />
          <Clock />
          <button class="btn bare square theme" aria-label={t.theme} onClick={toggleTheme}>
            <Icon name="theme" />
          </button>
          <UserMenu />
        </div>
      </header>
      <AlertStrip />
      <SectionNav section={section} />
      {children}
      <MobileTabs section={section} />
    </>
  );
}

/** Secondary navigation between the pages of a section. Hidden if the section has only one page. */
function SectionNav({ section }: { readonly section: NavSection | undefined }) {
  const all = texts.value;
  const pages = PAGES.flatMap((page) =>
    page.section === section && page.name !== undefined && isListed(page)
      ? [{ path: page.path, name: page.name(all) }]
      : [],
  );
  if (pages.length < 2) return null;
  const { pathname } = currentUrl.value;
  return (
    <nav class="section-nav" aria-label={all.frame[section ?? 'now']}>
      {pages.map(({ path, name }) => (
        <a
          key={path}
          ref={path === pathname ? revealTab : null}
          href={path}
          aria-current={path === pathname ? 'page' : undefined}
        >
          {name}
        </a>
      ))}
    </nav>
  );
}

/** Centres the current tab in its row, which scrolls sideways on a phone. */
function revealTab(tab: HTMLElement | null): void {
  requestAnimationFrame(() => tab?.scrollIntoView({ block: 'nearest', inline: 'center' }));
}

function Clock() {
  const ms = now.value;
  return (
    <time class="clock" dateTime={new Date(ms).toISOString()} title={formatUtc(ms)}>
      {formatTimeOfDay(ms, userLocale.value)} <span>{formatTimeZone(ms, userLocale.value)}</span>
    </time>
  );
}

/** Uses a native `<details>` element for keyboard and screen reader support. */
function UserMenu() {
  return (
    <details class="user-menu">
      <summary>{currentUser.value?.handle}</summary>
      <div class="menu">
        <Preferences />
      </div>
    </details>
  );
}

async function subscribeToPush(): Promise<void> {
  const t = texts.value.push;
  try {
    showToast(t[await enablePush(currentUser.value?.handle ?? '')]);
  } catch (error) {
    showErrorToast(error);
  }
}

function Preferences() {
  const t = texts.value.frame;
  return (
    <>
      <b>{currentUser.value?.name}</b>
      {isPushSupported() && (
        <button class="btn" onClick={() => void subscribeToPush()}>
          {texts.value.push.enable}
        </button>
      )}
      {needsHomeScreenInstall() && <p class="small soft">{texts.value.push.homeScreen}</p>}
      <Checkbox label={activeAlertTexts.value.sound} checked={isAlertSoundOn.value} onToggle={setAlertSound} />
      {isAlertSoundOn.value && <p class="small soft">{activeAlertTexts.value.soundHint}</p>}
      <a href="/settings/profile">{texts.value.profile.title}</a>
      <a href={findManualUrl(currentUrl.value.pathname)}>{t.manual}</a>
      <a href="/drills">{texts.value.drills.title}</a>
      <Field label={t.language}>
        <select
          class="select"
          value={language.value}
          onChange={(event) => void chooseAccountLanguage(event.currentTarget.value).catch(showErrorToast)}
        >
          {languages.map(({ id, name }) => (
            <option key={id} value={id} lang={id}>
              {name}
            </option>
          ))}
        </select>
      </Field>
      <Field label={chartTexts.value.temperature}>
        <select
          class="select"
          value={userLocale.value.temperatureUnit ?? ''}
          onChange={(event) => setTemperatureUnit(event.currentTarget.value)}
        >
          <option value="">{chartTexts.value.asConfigured}</option>
          <option value="Cel">°C</option>
          <option value="degF">°F</option>
        </select>
      </Field>
      <button class="btn" onClick={() => void signOut()}>
        {t.signOut}
      </button>
      <p class="small soft">{t.version(version)}</p>
      <PlaceAttribution />
    </>
  );
}

/** Sections with their own tab on phones; the others are in the "More" menu. */
const TABS: readonly NavSection[] = ['now', 'alerts', 'devices'];

/** Bottom tab bar that replaces the top navigation on phones. */
function MobileTabs({ section }: { readonly section: NavSection | undefined }) {
  const t = texts.value.frame;
  const isMap = section === 'now' && currentUrl.value.hash === '#map';
  const current = (is: boolean): 'page' | undefined => (is ? 'page' : undefined);
  return (
    <nav class="tabs" aria-label={t.pages}>
      <a href="/" aria-current={current(section === 'now' && !isMap)}>
        <Icon name="list" />
        {t.now}
      </a>
      <a href="/alerts" aria-current={current(section === 'alerts')} {...alertCountAttributes()}>
        <Icon name="bell" />
        {t.alerts}
      </a>
      {fleetViews.value?.includes('map') === true && (
        <a href="/#map" aria-current={current(isMap)}>
          <Icon name="map" />
          {t.map}
        </a>
      )}
      <a href="/devices" aria-current={current(section === 'devices')}>
        <Icon name="device" />
        {t.devices}
      </a>
      <details class={section !== undefined && !TABS.includes(section) ? 'current' : undefined}>
        <summary>
          <Icon name="more" />
          {t.more}
        </summary>
        <div class="menu">
          {accessibleSections()
            .filter(({ section: each }) => !TABS.includes(each))
            .map(({ section: each, path }) => (
              <a key={each} href={path}>
                {t[each]}
              </a>
            ))}
          <button class="btn" onClick={toggleTheme}>
            <Icon name="theme" />
            {t.theme}
          </button>
          <Preferences />
        </div>
      </details>
    </nav>
  );
}
