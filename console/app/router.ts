import { signal } from '@preact/signals';
import { findMovedPage } from './moved-pages.ts';

/** The browser's address, after redirecting it if its page has moved. */
function resolveUrl(): URL {
  const moved = findMovedPage(new URL(location.href));
  if (moved !== undefined) history.replaceState(null, '', moved);
  return new URL(location.href);
}

/** The current URL. Filters are stored in it so that views can be shared as links. */
export const currentUrl = signal(resolveUrl());

/** For each form with unsaved input, the question to confirm before leaving. */
export const leaveWarnings: string[] = [];

const mayLeave = (): boolean => leaveWarnings.length === 0 || confirm(leaveWarnings[0]);

function syncUrl(): void {
  currentUrl.value = resolveUrl();
}

export function navigate(to: string, mode: 'push' | 'replace' = 'push'): void {
  if (mode === 'push') history.pushState(null, '', to);
  else history.replaceState(null, '', to);
  syncUrl();
}

/** Sets query parameters of the current URL and removes empty ones. */
export function updateQueryParams(
  parameters: Readonly<Record<string, string | undefined>>,
  mode: 'push' | 'replace' = 'replace',
): void {
  const next = new URL(location.href);
  for (const [name, value] of Object.entries(parameters)) {
    if (value === undefined || value === '') next.searchParams.delete(name);
    else next.searchParams.set(name, value);
  }
  navigate(next.href, mode);
}

export function interceptLinks(): void {
  addEventListener('beforeunload', (event) => leaveWarnings.length > 0 && event.preventDefault());
  addEventListener('popstate', () => (mayLeave() ? syncUrl() : history.pushState(null, '', currentUrl.value)));
  addEventListener('hashchange', syncUrl);
  addEventListener('click', (event) => {
    if (event.defaultPrevented || event.button !== 0 || event.metaKey || event.ctrlKey || event.shiftKey) return;
    const link = event.target instanceof Element ? event.target.closest('a') : null;
    if (link === null || link.target !== '' || link.hasAttribute('download') || link.origin !== location.origin) return;
    if (!isPage(link.pathname)) return;
    event.preventDefault();
    if (link.href !== location.href && !mayLeave()) return;
    const isOtherPage = link.pathname !== location.pathname;
    if (link.href !== location.href) navigate(link.href);
    if (isOtherPage) {
      scrollTo(0, 0);
      document.querySelector<HTMLElement>('#main')?.focus();
    }
  });
}

/** Same-origin paths that are not console pages. */
const SERVER_PATHS = /^\/(?:v1|docs|admin|ws|assets|manual|map|public|embed)(?:\/|$)/;

function isPage(path: string): boolean {
  return !SERVER_PATHS.test(path);
}
