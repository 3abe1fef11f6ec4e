import type { RoutingDirectory } from '../directory/directory.ts';
import type { DirectorySubscriber } from '../directory/parts.ts';

const isUtc = (timeZone: string): boolean => timeZone === 'UTC' || timeZone === 'Etc/UTC';

/**
 * The time zone of the subscriber's browser. A browser that hides it reports UTC; the routes' local time zone then
 * applies, if they have only one.
 */
export function subscriberTimeZone(
  { time_zone: own }: DirectorySubscriber,
  routes: RoutingDirectory['routes'],
): string {
  if (!isUtc(own)) return own;
  const local = new Set([...routes.values()].map(({ route }) => route.time_zone).filter((zone) => !isUtc(zone)));
  const [only = own] = local.size === 1 ? local : [];
  return only;
}
