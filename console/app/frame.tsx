import type { ComponentChildren } from 'preact';
import { me, signOut } from '../api/session.ts';
import { now } from '../api/clock.ts';
import { formatClock, formatUtc, formatZone } from '../format/times.ts';
import { canPush, enablePush, needsHomeScreen } from '../live/push.ts';
import { Icon } from '../components/icon.tsx';
import { PlaceCredit } from '../components/place-credit.tsx';
import { language, languages, reader, speak, texts } from '../i18n/texts.ts';
import { Flag } from './flag.tsx';
import { findManual } from './manual.ts';
import { findPage, mayOpen, openSections, PAGES, type Section } from './pages.tsx';
import { address } from './router.ts';
import { StatusIndicator } from './status-indicator.tsx';
import { switchTheme } from './theme.ts';
import { tell, tellFailure } from './toast.tsx';

/** What every page has: where one is, whether the console hears, what time it is. */
export function Frame({ children }: { readonly children: ComponentChildren }) {
  const t = texts.value.frame;
  const section = findPage(address.value.pathname)?.section;
  return (
    <>
      <a class="skip" href="#main">
        {t.skip}
      </a>
      <header class="top">
        <a class="brand" href="/">
          <Flag />
          Telltale
        </a>
        <nav class="nav" aria-label={t.pages}>
          {openSections().map(({ section: each, path }) => (
            <a key={each} href={path} aria-current={each === section ? 'page' : undefined}>
              {t[each]}
            </a>
          ))}
        </nav>
        <div class="top-end">
          <StatusIndicator />
          <Clock />
          <button class="btn bare square theme" aria-label={t.theme} onClick={switchTheme}>
            <Icon name="theme" />
          </button>
          <Person />
        </div>
      </header>
      <Beside section={section} />
      {children}
      <Tabs section={section} />
    </>
  );
}

/** Other pages of the same section, where there are several. */
function Beside({ section }: { readonly section: Section | undefined }) {
  const all = texts.value;
  const pages = PAGES.flatMap((page) =>
    page.section === section && page.name !== undefined && mayOpen(page)
      ? [{ path: page.path, name: page.name(all) }]
      : [],
  );
  if (pages.length < 2) return null;
  const { pathname } = address.value;
  return (
    <nav class="beside" aria-label={all.frame[section ?? 'now']}>
      {pages.map(({ path, name }) => (
        <a key={path} href={path} aria-current={path === pathname ? 'page' : undefined}>
          {name}
        </a>
      ))}
    </nav>
  );
}

function Clock() {
  const ms = now.value;
  return (
    <time class="clock" dateTime={new Date(ms).toISOString()} title={formatUtc(ms)}>
      {formatClock(ms, reader.value)} <span>{formatZone(ms, reader.value)}</span>
    </time>
  );
}

/** The menu of who is signed in; a native one, so that keyboard and speech know it. */
function Person() {
  return (
    <details class="me">
      <summary>{me.value?.handle}</summary>
      <div class="menu">
        <Preferences />
      </div>
    </details>
  );
}

async function pushHere(): Promise<void> {
  const t = texts.value.push;
  try {
    tell(t[await enablePush(me.value?.handle ?? '')]);
  } catch (error) {
    tellFailure(error);
  }
}

function Preferences() {
  const t = texts.value.frame;
  return (
    <>
      <b>{me.value?.name}</b>
      {canPush() && (
        <button class="btn" onClick={() => void pushHere()}>
          {texts.value.push.here}
        </button>
      )}
      {needsHomeScreen() && <p class="small soft">{texts.value.push.homeScreen}</p>}
      <a href="/settings/profile">{texts.value.profile.title}</a>
      <a href={findManual(address.value.pathname)}>{t.manual}</a>
      <a href="/drills">{texts.value.drills.title}</a>
      <label class="field">
        {t.language}
        <select class="select" value={language.value} onChange={(event) => speak(event.currentTarget.value)}>
          {languages.map(({ id, name }) => (
            <option key={id} value={id} lang={id}>
              {name}
            </option>
          ))}
        </select>
      </label>
      <button class="btn" onClick={() => void signOut()}>
        {t.signOut}
      </button>
      <PlaceCredit />
    </>
  );
}

/** Those that have a tab of their own; the others are behind the last one. */
const TABS: readonly Section[] = ['now', 'devices'];

/** On a phone, in place of the navigation above. */
function Tabs({ section }: { readonly section: Section | undefined }) {
  const t = texts.value.frame;
  const isMap = section === 'now' && address.value.hash === '#map';
  const current = (is: boolean): 'page' | undefined => (is ? 'page' : undefined);
  return (
    <nav class="tabs" aria-label={t.pages}>
      <a href="/" aria-current={current(section === 'now' && !isMap)}>
        <Icon name="list" />
        {t.now}
      </a>
      <a href="/#map" aria-current={current(isMap)}>
        <Icon name="map" />
        {t.map}
      </a>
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
          {openSections()
            .filter(({ section: each }) => !TABS.includes(each))
            .map(({ section: each, path }) => (
              <a key={each} href={path}>
                {t[each]}
              </a>
            ))}
          <button class="btn" onClick={switchTheme}>
            <Icon name="theme" />
            {t.theme}
          </button>
          <Preferences />
        </div>
      </details>
    </nav>
  );
}
