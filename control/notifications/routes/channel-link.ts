/** The acknowledge link of an ntfy topic, which has no account behind it. */
import { usernameSchema } from '../../../contracts/operations/account.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { intersectZones, type ZoneScope } from '../../zone-scope.ts';
import { loadChannels, type ChannelStores, type StoredChannel } from '../channels/stored-channel.ts';
import { signLinkToken, verifyLinkToken } from '../link-token.ts';
import { loadRoutes } from './stored-route.ts';

const PURPOSE = 'acknowledge-alert-by-channel';
const TOKEN = /^(?<target>[\w-]+)~(?<routeId>[\w-]+)~(?<channelId>[\w-]+)\./;

/** Undefined unless the channel may carry links. A zone admin may control the server of one that needs review. */
function topicUrlOf({ configuration, disabled, needs_review: needsReview }: StoredChannel): string | undefined {
  const isNtfy = configuration.kind === 'webhook' && configuration.preset === 'ntfy';
  return isNtfy && !disabled && !needsReview ? configuration.url : undefined;
}

/** Undefined for a channel that gets no links. */
export function createChannelToken(
  keyRing: KeyRing,
  alert: string,
  route: string,
  channel: StoredChannel,
): string | undefined {
  const url = topicUrlOf(channel);
  return url && signLinkToken(keyRing, PURPOSE, `${alert}~${route}~${channel.id}`, url);
}

/** Viewers see this name, so it must not disclose the topic or an address. Nor may it pass for a user or an API token. */
function authorNameOf(name: string, url: string): string {
  const topic = new URL(url).pathname.split('/').findLast(Boolean) ?? '';
  if (name.includes('@') || name.includes(topic)) return 'ntfy app';
  return usernameSchema.safeParse(name).success || name.startsWith('token:') ? `ntfy: ${name}` : name;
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
 * A link works only while the channel is enabled and has the same URL, and the route is enabled, allows such links and
 * still names the channel.
 */
export async function resolveChannelLink(
  { database, keyRing }: ChannelStores,
  token: string,
): Promise<ChannelLink | undefined> {
  const { target, routeId, channelId } = TOKEN.exec(token)?.groups ?? {};
  if (target === undefined || routeId === undefined || channelId === undefined) return undefined;
  const [channel] = await loadChannels(database, keyRing, [channelId]);
  const url = channel && topicUrlOf(channel);
  if (channel === undefined || url === undefined) return undefined;
  if (verifyLinkToken(keyRing, PURPOSE, token, url) === undefined) return undefined;
  const [stored] = await loadRoutes(database, { id: routeId });
  if (stored?.route.acknowledge_by_link !== true || stored.disabled) return undefined;
  if (![stored.route, ...stored.route.escalation].some(({ channels }) => channels?.includes(channelId) === true))
    return undefined;
  const zones = intersectZones(stored.reach, channel.zones);
  return { target, routeId, name: authorNameOf(channel.name, url), zones, routeZones: stored.route.zones ?? null };
}
