/** Addresses of earlier releases, which bookmarks and sent messages still use. */
const MOVED_PAGES: ReadonlyMap<string, string> = new Map([
  ['/security/audit', '/security?log=audit'],
  ['/security/requests', '/security?log=requests'],
  ['/security/sessions', '/security?log=sessions'],
  ['/settings/more', '/settings/jobs'],
]);

/** The present address of a page that has moved, with the same query and fragment. Undefined for other pages. */
export function findMovedPage(url: URL): URL | undefined {
  const target = MOVED_PAGES.get(url.pathname);
  if (target === undefined) return undefined;
  const moved = new URL(target + url.hash, url);
  for (const [name, value] of url.searchParams) moved.searchParams.append(name, value);
  return moved;
}
