import { Icon, type IconName } from '../components/icon.tsx';
import { texts } from '../i18n/texts.ts';
import { alertCountAttributes } from './alert-strip.tsx';
import { frontPage } from './front-page.ts';
import { navEntries, type NavEntry } from './nav-entries.ts';
import { findPage, namedPages } from './pages.tsx';
import { currentUrl } from './router.ts';

const ICONS: Readonly<Record<NavEntry['id'], IconName>> = {
  home: 'home',
  map: 'map',
  alerts: 'warning',
  devices: 'device',
  earthquakes: 'wave',
  notifications: 'bell',
  settings: 'settings',
};

function EntryLinks({ hasIcons = false }: { readonly hasIcons?: boolean }) {
  const current = frontPage.value ?? findPage(currentUrl.value.pathname)?.section;
  return (
    <>
      {navEntries().map(({ id, path }) => (
        <a
          key={id}
          href={path}
          aria-current={id === current ? 'page' : undefined}
          {...(id === 'alerts' && alertCountAttributes())}
        >
          {hasIcons && <Icon name={ICONS[id]} />}
          {texts.value.frame[id]}
        </a>
      ))}
    </>
  );
}

export function TopNav() {
  return (
    <nav class="nav" aria-label={texts.value.frame.pages}>
      <EntryLinks />
    </nav>
  );
}

/** Replaces the top navigation on phones. */
export function BottomTabs() {
  return (
    <nav class="tabs" aria-label={texts.value.frame.pages}>
      <EntryLinks hasIcons />
    </nav>
  );
}

/** Secondary navigation between the pages of a section. Hidden if it would list only one page. */
export function SectionNav() {
  const { pathname } = currentUrl.value;
  const section = findPage(pathname)?.section;
  const pages = namedPages().filter((page) => page.section === section);
  const isSectionHidden = !pages.some(({ isListed }) => isListed);
  // The route table has a page before those below it, so the last match is the closest.
  const current = pages.findLast(({ path }) => `${pathname}/`.startsWith(`${path}/`));
  const tabs = pages.filter((page) => page.isListed || page === current || isSectionHidden);
  if (section === undefined || tabs.length < 2) return null;
  return (
    <nav class="section-nav" aria-label={texts.value.frame[section]}>
      {tabs.map(({ path, name }) => (
        <a
          key={path}
          ref={path === current?.path ? revealTab : null}
          href={path}
          aria-current={path === current?.path ? 'page' : undefined}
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
