import type { Severity } from '../alerts/alert.ts';
import type { ZonedAlert } from '../alerts/warned-area.ts';
import type { MuteWindow } from '../detection/rules/active-hours.ts';
import type { MaintenanceByDevice } from '../detection/rules/maintenance.ts';
import type { Position } from '../geo/position.ts';
import type { ZoneOutline } from '../geo/zone-outline.ts';
import type { Place } from '../places/place.ts';
import { ROLES, type Role } from '../roles.ts';
import { alertAffectsZones, overlapsZones, type RouteFilters } from './route-match.ts';

type Zones = readonly string[] | null;

export interface RouteAudience {
  readonly people: readonly string[];
  readonly roles: readonly Role[];
}

export interface RoutePolicy extends RouteFilters {
  readonly to: RouteAudience;
  readonly channels: readonly string[];
  readonly every_channel: boolean;
  readonly all_clear: boolean;
  readonly every_crossing?: boolean | undefined;
  readonly drills?: boolean | undefined;
  readonly time_zone: string;
  readonly summary_at?: string | undefined;
  readonly storm: { readonly after: number; readonly within_s: number };
  readonly remind_every_s?: number | undefined;
  readonly remind_min_severity?: Severity | undefined;
  readonly escalation: readonly {
    readonly after_s: number;
    readonly to: RouteAudience;
    readonly channels?: readonly string[] | undefined;
  }[];
}

export interface RouteEntry {
  readonly id: string;
  readonly route: RoutePolicy;
  /** Zones of the route's author. */
  readonly reach: Zones;
  readonly disabled: boolean;
}

export interface RoutingAccount {
  readonly id: string;
  readonly handle: string;
  readonly role: Role;
  readonly zones: Zones;
}

export interface RoutingChannel {
  readonly id: string;
  readonly zones: Zones;
  /** True for a machine receiver, which gets every transition. People get the start, severity increases and the end. */
  readonly isMachine: boolean;
  /** True if the channel has a fixed destination instead of sending to accounts. */
  readonly hasRecipients: boolean;
  /** True if the receiver is stateful and must get the end of every alert whose start it got. */
  readonly needsEnd: boolean;
  readonly isMail: boolean;
  /** True for a phone call, which carries only escalations. */
  readonly isCall?: boolean;
  /** True for a machine that is silenced by an acknowledgement, and so needs a reminder when that ends. */
  readonly mirrorsAcknowledgement?: boolean;
  /** True if people are told of an acknowledgement, and so must hear of its release. */
  readonly confirmsAcknowledgement?: boolean;
  /** The machine wants the all-clear of an alert that maintenance cancelled. */
  readonly followsMaintenance?: boolean;
  /** True for a siren or phone app, which gets public drills unless its route opts out. */
  readonly getsDrills?: boolean;
  readonly isFailing: boolean;
  /** When the channel last recovered or was edited. Deliveries that failed before then are retried immediately. */
  readonly retryFromMs: number;
}

export interface PublicSubscriber {
  readonly id: string;
  readonly position: Position;
  readonly radiusM: number;
  /** Minimum intensity at `position`. Null or absent: intensity III anywhere within the radius. */
  readonly minIntensity?: number | null | undefined;
  /** True if the subscriber asked for public drills. */
  readonly drills?: boolean | undefined;
  readonly confirmedMs: number;
}

export interface RoutingConfig {
  /** Undefined while the zone's shape is unknown. */
  readonly zoneOutline?: (zone: string) => ZoneOutline | undefined;
  readonly routes: readonly RouteEntry[];
  /** Enabled accounts by id. */
  readonly people: ReadonlyMap<string, RoutingAccount>;
  /** Enabled channels by id. */
  readonly channels: ReadonlyMap<string, RoutingChannel>;
  /** Disabled channels by id. Their pending end notifications wait until they are enabled again. */
  readonly disabledChannels: ReadonlyMap<string, RoutingChannel>;
  /** `<route>|<account>` of each account that has unsubscribed from a route's emails. */
  readonly stoppedMails: ReadonlySet<string>;
  /** Tags of the devices that have a tag which some route selects, by device id. */
  readonly deviceTags?: ReadonlyMap<string, readonly string[]>;
  /** Mutes by rule id. */
  readonly mutes: ReadonlyMap<string, readonly MuteWindow[]>;
  readonly maintenance?: MaintenanceByDevice;
  readonly isEarthquakeRule?: (id: string) => boolean;
  /** Named places, which earthquake warnings list. */
  readonly places?: readonly Place[];
  readonly subscribers: readonly PublicSubscriber[];
  /** Mail servers for subscribers, in order of preference. */
  readonly subscriberChannels: readonly string[];
}

/** Recipient key for a channel's fixed destination. The other keys are `account:<id>` and `subscriber:<id>`. */
export const FIXED_RECIPIENT_KEY = 'channel';

export interface ChannelRecipient {
  readonly channel: RoutingChannel;
  readonly recipient: string;
}

/** The ways to reach one recipient, in order of preference. Never empty. */
export type FallbackChain = readonly ChannelRecipient[];

export const accountIdOfRecipient = (recipient: string): string | undefined =>
  recipient.startsWith('account:') ? recipient.slice('account:'.length) : undefined;

/** Builds a fallback chain for each recipient in the audience whose zones the alert affects. */
export function findFallbackChains(
  routing: RoutingConfig,
  route: RouteEntry,
  { to, channels: channelIds }: { readonly to: RouteAudience; readonly channels: readonly string[] },
  alert: ZonedAlert,
): readonly FallbackChain[] {
  const channels = channelIds
    .flatMap((id) => routing.channels.get(id) ?? [])
    .filter(({ id, isCall }) => isCall !== true || !route.route.channels.includes(id))
    .filter((channel) => alertAffectsZones(channel.zones, alert, route.route.min_intensity));
  const own = channels.filter(({ hasRecipients }) => hasRecipients).map(toOwnHop);
  const people = own.length === channels.length ? [] : findPeople(routing, route, to, alert);
  const personal = people
    .map((person) => channels.flatMap((channel) => hopTo(routing, route.id, person, channel)))
    .filter((chain) => chain.some(({ recipient }) => recipient !== FIXED_RECIPIENT_KEY));
  if (route.route.every_channel) {
    return [...own, ...personal.flat().filter(({ recipient }) => recipient !== FIXED_RECIPIENT_KEY)].map((hop) => [
      hop,
    ]);
  }
  return personal.length > 0 ? personal : own.length > 0 ? [own] : [];
}

/** Whether the recipient still exists and may receive at least the alert's public view through this channel. */
export function mayReceiveAlert(routing: RoutingConfig, hop: ChannelRecipient, alert: ZonedAlert): boolean {
  return alertAffectsZones(accessibleZonesOf(routing, hop, null), alert);
}

/**
 * The zones whose alerts a destination may see in full.
 *
 * @param reach zones of the route's author, which a fixed destination inherits
 */
export function accessibleZonesOf(
  { people }: RoutingConfig,
  { channel, recipient }: ChannelRecipient,
  reach: Zones,
): Zones {
  const accountId = accountIdOfRecipient(recipient);
  if (accountId === undefined) return sharedZones(reach, channel.zones);
  const person = people.get(accountId);
  return person === undefined ? [] : sharedZones(person.zones, channel.zones);
}

/**
 * The zones that count as a recipient's location: those that the route also names, or else all of the recipient's. Null
 * for a global recipient.
 */
export function recipientLocationZones(rights: Zones, routeZones: Zones): Zones {
  const shared = sharedZones(routeZones, rights);
  return shared?.length === 0 ? rights : shared;
}

const toOwnHop = (channel: RoutingChannel): ChannelRecipient => ({ channel, recipient: FIXED_RECIPIENT_KEY });

function hopTo(
  { stoppedMails }: RoutingConfig,
  routeId: string,
  person: RoutingAccount,
  channel: RoutingChannel,
): readonly ChannelRecipient[] {
  if (channel.hasRecipients) return [toOwnHop(channel)];
  return channel.isMail && stoppedMails.has(`${routeId}|${person.id}`)
    ? []
    : [{ channel, recipient: `account:${person.id}` }];
}

/** A role in the audience includes the more privileged roles. */
export const isInAudience = (
  { people, roles }: RouteAudience,
  { handle, role }: Pick<RoutingAccount, 'handle' | 'role'>,
): boolean => roles.some((lowest) => ROLES.indexOf(role) >= ROLES.indexOf(lowest)) || people.includes(handle);

/** Resolves an audience to accounts. A zone admin's route reaches only global accounts and those zones' own. */
function findPeople(
  routing: RoutingConfig,
  { reach, route }: RouteEntry,
  audience: RouteAudience,
  alert: ZonedAlert,
): readonly RoutingAccount[] {
  return [...routing.people.values()].filter(
    (person) =>
      isInAudience(audience, person) &&
      alertAffectsZones(person.zones, alert, route.min_intensity) &&
      (person.zones === null || overlapsZones(reach, person.zones)),
  );
}

const sharedZones = (a: Zones, b: Zones): Zones =>
  a === null ? b : a.filter((zone) => b === null || b.includes(zone));
