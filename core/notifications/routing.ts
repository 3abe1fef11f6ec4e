import type { Mute } from '../detection/in-force.ts';
import type { Position } from '../geo/position.ts';
import { ROLES, type Role } from '../roles.ts';
import { overlapsZones, type AlertChoice } from './route-match.ts';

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

/** One chain for each recipient in the audience who may see an alert in these zones. */
export function findChains(
  routing: Routing,
  route: RoutingRoute,
  { to, channels: channelIds }: { readonly to: Audience; readonly channels: readonly string[] },
  zones: readonly string[],
): readonly FallbackChain[] {
  const channels = channelIds
    .flatMap((id) => routing.channels.get(id) ?? [])
    .filter((channel) => overlapsZones(channel.zones, zones));
  const own = channels.filter(({ hasRecipients }) => hasRecipients).map(toOwnHop);
  const people = own.length === channels.length ? [] : findPeople(routing, route, to, zones);
  const personal = people
    .map((person) => channels.flatMap((channel) => hopTo(routing, route.id, person, channel)))
    .filter((chain) => chain.some(({ recipient }) => recipient !== OWN_RECIPIENT));
  if (route.route.every_channel) {
    return [...own, ...personal.flat().filter(({ recipient }) => recipient !== OWN_RECIPIENT)].map((hop) => [hop]);
  }
  return personal.length > 0 ? personal : own.length > 0 ? [own] : [];
}

/** Whether the recipient still exists and may see an alert in these zones through this channel. */
export function maySee(routing: Routing, { channel, recipient }: Hop, zones: readonly string[]): boolean {
  if (!overlapsZones(channel.zones, zones)) return false;
  const accountId = accountIdOf(recipient);
  if (accountId === undefined) return true;
  const person = routing.people.get(accountId);
  return person !== undefined && overlapsZones(sharedZones(person.zones, channel.zones), zones);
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
  { reach }: RoutingRoute,
  { people, roles }: Audience,
  zones: readonly string[],
): readonly Person[] {
  const lowestRole = Math.min(...roles.map((role) => ROLES.indexOf(role)));
  const handles = new Set(people);
  return [...routing.people.values()].filter(
    (person) =>
      (handles.has(person.handle) || ROLES.indexOf(person.role) >= lowestRole) &&
      overlapsZones(person.zones, zones) &&
      (person.zones === null || overlapsZones(reach, person.zones)),
  );
}

const sharedZones = (a: Zones, b: Zones): Zones =>
  a === null ? b : a.filter((zone) => b === null || b.includes(zone));
