/** Manual pages by console path prefix; the longest matching prefix wins. */
const PAGES = {
  '/': 'console.html',
  '/alerts': 'alerts.html',
  '/compare': 'console.html#other-pages',
  '/devices': 'devices.html',
  '/devices/blind-spots': 'earthquakes.html#coverage',
  '/drills': 'notifications.html#drills',
  '/gateways': 'sensors.html',
  '/new-sensors': 'sensors.html#2-adopt-sensors',
  '/plan': 'public-stations.html',
  '/plan/connect': 'public-stations.html#connect-the-stations',
  '/plan/earthquakes': 'public-stations.html#what-would-have-happened',
  '/records': 'cold-store.html#export-readings',
  '/rules': 'rules.html',
  '/security': 'security.html',
  '/settings/channels': 'notifications.html',
  '/settings/map': 'console.html#street-map',
  '/settings/people': 'people.html',
  '/settings/places': 'earthquakes.html#named-places',
  '/settings/profile': 'people.html#two-factor-authentication',
  '/settings/public-page': 'residents.html',
  '/settings/setup': 'get-started.html#2-look-at-home',
  '/settings/zones': 'rules.html#zones',
  '/statistics': 'monitoring.html',
  '/track-record': 'track-record.html',
} as const satisfies Readonly<Record<string, string>>;

export function findManualUrl(pathname: string): string {
  const matches = Object.entries(PAGES).filter(([path]) => pathname === path || pathname.startsWith(`${path}/`));
  const [, page = PAGES['/']] = matches.sort(([one], [other]) => other.length - one.length)[0] ?? [];
  return `/manual/${page}`;
}
