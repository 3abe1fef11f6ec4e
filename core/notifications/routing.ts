import type { ZonedAlert } from '../alerts/warned-area.ts';
import type { Mute } from '../detection/rules/active-hours.ts';
import type { Position } from '../geo/position.ts';
import { ROLES, type Role } from '../roles.ts';
import { concernsZones, overlapsZones, type AlertChoice } from './route-match.ts';

type Zones = readonly string[] | null;

export interface Audience {
  readonly people: readonly string[];
  readonly roles: readonly Role[];
}

export interface RoutePolicy extends AlertChoice {
  readonly to: Audience;
  readonly channels: readonly string[];
  readonly every_channel: boolean;
  readonly all_clear: boolean;
  readonly time_zone: string;
  readonly summary_at?: string | undefined;
  readonly storm: { readonly after: number; readonly within_s: number };
  readonly remind_every_s?: number | undefined;
  readonly escalation: readonly {
    readonly after_s: number;
    readonly to: Audience;
    readonly channels?: readonly string[] | undefined;
  }[];
}

export interface RoutingRoute {
  readonly id: string;
  readonly route: RoutePolicy;
  /** Zones of the route's author. */
  readonly reach: Zones;
  readonly disabled: boolean;
}

/** An enabled account. */
export interface Person {
  readonly id: string;
  readonly handle: string;
  readonly role: Role;
  readonly zones: Zones;
}

export interface RoutingChannel {
  readonly id: string;
  readonly zones: Zones;
  /** Machines get every transition; people get the start, a higher severity and the end. */
  readonly isMachine: boolean;
  /** It has a fixed destination instead of sending to accounts. */
  readonly hasRecipients: boolean;
  /** Its receiver keeps state, so it gets the end of every alert that it got the start of. */
  readonly needsEnd: boolean;
  readonly isMail: boolean;
  readonly isFailing: boolean;
  /** When it recovered or was edited: deliveries that failed earlier are retried at once. */
  readonly retryFromMs: number;
}

export interface Subscriber {
  readonly id: string;
  readonly position: Position;
  readonly radiusM: number;
  /** Required at `position`. Null or absent: intensity III anywhere within the radius. */
  readonly minIntensity?: number | null | undefined;
  readonly confirmedMs: number;
}

export interface Routing {
  readonly routes: readonly RoutingRoute[];
  /** By account id. */
  readonly people: ReadonlyMap<string, Person>;
  /** The enabled ones. */
  readonly channels: ReadonlyMap<string, RoutingChannel>;
  /** They keep the ends that they owe until they are enabled again. */
  readonly disabledChannels: ReadonlyMap<string, RoutingChannel>;
  /** `<route>|<account>` of each account that has unsubscribed from a route's emails. */
  readonly stoppedMails: ReadonlySet<string>;
  /** By rule id. */
  readonly mutes: ReadonlyMap<string, readonly Mute[]>;
  readonly subscribers: readonly Subscriber[];
  /** Mail servers for subscribers, in order of preference. */
  readonly subscriberChannels: readonly string[];
}

/** The recipient of a channel with a fixed destination. Others are `account:<id>` and `subscriber:<id>`. */
export const OWN_RECIPIENT = 'channel';

export interface Hop {
  readonly channel: RoutingChannel;
  readonly recipient: string;
}

/** The ways to reach one recipient, in order of preference. Never empty. */
export type FallbackChain = readonly Hop[];

export const accountIdOf = (recipient: string): string | undefined =>
  recipient.startsWith('account:') ? recipient.slice('account:'.length) : undefined;

/** One chain for each recipient in the audience whose zones the alert concerns. */
export function findChains(
  routing: Routing,
  route: RoutingRoute,
  { to, channels: channelIds }: { readonly to: Audience; readonly channels: readonly string[] },
  alert: ZonedAlert,
): readonly FallbackChain[] {
  const channels = channelIds
    .flatMap((id) => routing.channels.get(id) ?? [])
    .filter((channel) => concernsZones(channel.zones, alert, route.route.min_intensity));
  const own = channels.filter(({ hasRecipients }) => hasRecipients).map(toOwnHop);
  const people = own.length === channels.length ? [] : findPeople(routing, route, to, alert);
  const personal = people
    .map((person) => channels.flatMap((channel) => hopTo(routing, route.id, person, channel)))
    .filter((chain) => chain.some(({ recipient }) => recipient !== OWN_RECIPIENT));
  if (route.route.every_channel) {
    return [...own, ...personal.flat().filter(({ recipient }) => recipient !== OWN_RECIPIENT)].map((hop) => [hop]);
  }
  return personal.length > 0 ? personal : own.length > 0 ? [own] : [];
}

/** Whether the recipient still exists and may be sent the alert through this channel, if only its public view. */
export function maySee(routing: Routing, hop: Hop, alert: ZonedAlert): boolean {
  return concernsZones(rightsOf(routing, hop, null), alert);
}

/**
 * The zones whose alerts a destination may see in full.
 *
 * @param reach of the route's author, whose rights a fixed destination has
 */
export function rightsOf({ people }: Routing, { channel, recipient }: Hop, reach: Zones): Zones {
  const accountId = accountIdOf(recipient);
  if (accountId === undefined) return sharedZones(reach, channel.zones);
  const person = people.get(accountId);
  return person === undefined ? [] : sharedZones(person.zones, channel.zones);
}

/** A recipient's own place: those of their zones that the route names, or else all of them. Null if they have none. */
export function placeZones(rights: Zones, routeZones: Zones): Zones {
  const shared = sharedZones(routeZones, rights);
  return shared?.length === 0 ? rights : shared;
}

const toOwnHop = (channel: RoutingChannel): Hop => ({ channel, recipient: OWN_RECIPIENT });

function hopTo({ stoppedMails }: Routing, routeId: string, person: Person, channel: RoutingChannel): readonly Hop[] {
  if (channel.hasRecipients) return [toOwnHop(channel)];
  return channel.isMail && stoppedMails.has(`${routeId}|${person.id}`)
    ? []
    : [{ channel, recipient: `account:${person.id}` }];
}

/** A zone admin's route reaches only accounts of that admin's zones, and global ones. */
function findPeople(
  routing: Routing,
  { reach, route }: RoutingRoute,
  { people, roles }: Audience,
  alert: ZonedAlert,
): readonly Person[] {
  const lowestRole = Math.min(...roles.map((role) => ROLES.indexOf(role)));
  const handles = new Set(people);
  return [...routing.people.values()].filter(
    (person) =>
      (handles.has(person.handle) || ROLES.indexOf(person.role) >= lowestRole) &&
      concernsZones(person.zones, alert, route.min_intensity) &&
      (person.zones === null || overlapsZones(reach, person.zones)),
  );
}

const sharedZones = (a: Zones, b: Zones): Zones =>
  a === null ? b : a.filter((zone) => b === null || b.includes(zone));
