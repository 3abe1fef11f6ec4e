/** The acknowledge link of an ntfy topic or a channel with `replies`, which has no account behind it. */
import { usernameSchema } from '../../../contracts/operations/account.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { intersectZones, type ZoneScope } from '../../zone-scope.ts';
import { loadChannels, type ChannelStores, type StoredChannel } from '../channels/stored-channel.ts';
import { signLinkToken, verifyLinkToken } from '../link-token.ts';
import { loadRoutes } from './stored-route.ts';

const PURPOSE = 'acknowledge-alert-by-channel';
const TOKEN = /^(?<target>[\w-]+)~(?<routeId>[\w-]+)~(?<channelId>[\w-]+)\./;

const hasReplies = ({ configuration }: StoredChannel): boolean =>
  'replies' in configuration && configuration.replies === true;

/**
 * The secret that a channel's links are bound to. Undefined unless it may carry links: a zone admin may control the
 * server of one that needs review.
 */
export function destinationOf(channel: StoredChannel): string | undefined {
  const { configuration, disabled, needs_review: needsReview } = channel;
  if (disabled || needsReview) return undefined;
  if (configuration.kind === 'webhook') return configuration.preset === 'ntfy' ? configuration.url : undefined;
  if (configuration.kind === 'telegram' && hasReplies(channel)) return configuration.token;
  return configuration.kind === 'pushover' && hasReplies(channel) ? configuration.user_key : undefined;
}

export const takesReplies = (channel: StoredChannel): boolean =>
  hasReplies(channel) && destinationOf(channel) !== undefined;

/** Undefined for a channel that gets no links. */
export function createChannelToken(
  keyRing: KeyRing,
  alert: string,
  route: string,
  channel: StoredChannel,
): string | undefined {
  const destination = destinationOf(channel);
  return destination && signLinkToken(keyRing, PURPOSE, `${alert}~${route}~${channel.id}`, destination);
}

/** Viewers see this name, so it must not disclose the topic or an address. Nor may it pass for a user or an API token. */
function authorNameOf({ name, configuration: { kind } }: StoredChannel, destination: string): string {
  const app = kind === 'webhook' ? 'ntfy' : kind;
  const secret = kind === 'webhook' ? new URL(destination).pathname.split('/').findLast(Boolean) : destination;
  if (name.includes('@') || name.includes(secret ?? '')) return `${app} app`;
  return usernameSchema.safeParse(name).success || name.startsWith('token:') ? `${app}: ${name}` : name;
}

interface ChannelLink {
  readonly target: string;
  readonly routeId: string;
  /** Under which the acknowledgement is recorded. */
  readonly name: string;
  readonly zones: ZoneScope;
  readonly routeZones: ZoneScope;
}

/**
 * A link works only while the channel is enabled and has the same destination, and the route is enabled, allows such links and
 * still names the channel.
 */
export async function resolveChannelLink(
  { database, keyRing }: ChannelStores,
  token: string,
): Promise<ChannelLink | undefined> {
  const { target, routeId, channelId } = TOKEN.exec(token)?.groups ?? {};
  if (target === undefined || routeId === undefined || channelId === undefined) return undefined;
  const [channel] = await loadChannels(database, keyRing, [channelId]);
  const destination = channel && destinationOf(channel);
  if (channel === undefined || destination === undefined) return undefined;
  if (verifyLinkToken(keyRing, PURPOSE, token, destination) === undefined) return undefined;
  const [stored] = await loadRoutes(database, { id: routeId });
  if (stored?.route.acknowledge_by_link !== true || stored.disabled) return undefined;
  if (![stored.route, ...stored.route.escalation].some(({ channels }) => channels?.includes(channelId) === true))
    return undefined;
  const zones = intersectZones(stored.reach, channel.zones);
  return { target, routeId, name: authorNameOf(channel, destination), zones, routeZones: stored.route.zones ?? null };
}
