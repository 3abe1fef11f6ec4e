/** Pages of the manual, by what the address of a page of the console begins with; the longest counts. */
const PAGES = {
  '/': 'alerts.html',
  '/devices': 'devices.html',
  '/devices/blind-spots': 'places.html#coverage',
  '/drills': 'notifications.html#drills',
  '/rules': 'rules.html',
  '/security': 'security.html',
  '/security/audit': 'people.html#who-changed-what',
  '/settings/channels': 'notifications.html',
  '/settings/people': 'people.html',
  '/settings/places': 'places.html',
  '/settings/profile': 'sign-in.html',
  '/settings/zones': 'rules.html#zones',
  '/statistics': 'monitoring.html',
} as const satisfies Readonly<Record<string, string>>;

/** Where the manual explains what is shown at this address. */
export function findManual(pathname: string): string {
  const beginnings = Object.entries(PAGES).filter(([path]) => pathname === path || pathname.startsWith(`${path}/`));
  const [, page = PAGES['/']] = beginnings.sort(([one], [other]) => other.length - one.length)[0] ?? [];
  return `/manual/${page}`;
}
