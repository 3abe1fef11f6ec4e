import type { Pool } from 'pg';
import { z } from 'zod';
import { channelHealthField } from '../../../contracts/redis/probe-record.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { RoutingWithAddresses } from '../../../core/health/delivery.ts';
import type { RoutingAccount, RoutingChannel } from '../../../core/notifications/routing.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { channelsUsedBy } from '../../notifications/routes/route-scope.ts';
import {
  parseRouteRow,
  ROUTE_COLUMNS,
  type RouteRow,
  type StoredRoute,
} from '../../notifications/routes/stored-route.ts';
import { coversZones } from '../../zone-scope.ts';

interface ChannelRow {
  readonly id: string;
  readonly kind: string;
  readonly name: string;
  readonly version: number;
  readonly disabled: boolean;
  readonly zones: readonly string[] | null;
  readonly failing_since: string | null;
  readonly failure: string | null;
  readonly settings: { readonly recipients?: number; readonly extended?: { readonly call?: boolean } | null };
}

interface AccountRow extends RoutingAccount {
  /** Truncated; only its presence is checked. */
  readonly email_sealed: string | null;
  readonly push: readonly unknown[];
}

/** A mail server has permanently rejected the last email to the account's current address. */
export interface EmailBounce {
  readonly account: string;
  readonly handle: string;
  readonly channel: string;
  readonly failure: string;
}

/** Ignores confirmation emails, which go to the pending address. The reason pattern matches `classifySmtpSendError`. */
const BOUNCES = `
  SELECT a.id AS account, a.handle, c.id AS channel, last.reason AS failure
  FROM accounts a JOIN channels c ON c.kind = 'email' AND NOT c.disabled, LATERAL (
    SELECT state, reason FROM deliveries d
    WHERE d.recipient = 'account:' || a.id AND d.channel_id = c.id AND d.done_at > coalesce(a.email_changed_at, '-infinity')
      AND d.state IN ('delivered', 'failed') AND d.recipient LIKE 'account:%'
      AND d.about->>'mail' IS DISTINCT FROM 'confirm-email'
    ORDER BY d.done_at DESC LIMIT 1) last
  WHERE NOT a.disabled AND last.state = 'failed' AND last.reason ~ ' rejects the (recipient|message): ' ORDER BY 1, 3`;

/**
 * The subset of the notifier's directory that health checks need, with the same field names. Nothing here needs the key
 * ring.
 */
export interface RoutingRows {
  readonly routes: readonly RouteRow[];
  readonly channels: readonly ChannelRow[];
  readonly accounts: readonly AccountRow[];
  readonly stoppedMails: readonly { readonly route: string; readonly account: string }[];
  /** Derived from the delivery history, so absent while PostgreSQL is down. */
  readonly bounces?: readonly EmailBounce[];
}

const QUERIES: Readonly<Record<Exclude<keyof RoutingRows, 'bounces'>, string>> = {
  // The route of an own phone is meant to reach nobody while its owner, or a change of their account, has turned it off.
  routes: `
    SELECT ${ROUTE_COLUMNS} FROM routes r WHERE NOT EXISTS (
      SELECT FROM channels c WHERE c.id = r.id AND c.owner = r.owner AND c.disabled AND c.failing_since IS NULL)
    ORDER BY id`,
  channels: `
    SELECT id, kind, name, version, disabled, zones, failing_since, failure,
      jsonb_build_object('recipients', settings->'recipients', 'extended', settings->'extended') AS settings
    FROM channels ORDER BY id`,
  accounts: `
    SELECT id, handle, role, zones, left(email_sealed, 1) AS email_sealed,
      ARRAY(SELECT 1 FROM push_subscriptions WHERE account_id = a.id LIMIT 1) AS push
    FROM accounts a WHERE NOT disabled ORDER BY id`,
  stoppedMails: 'SELECT route_id AS route, account_id AS account FROM stopped_mails ORDER BY 1, 2',
};

export async function loadRoutingRows(database: Pool): Promise<RoutingRows> {
  const columns = Object.entries({ ...QUERIES, bounces: BOUNCES }).map(
    ([part, query]) => `(SELECT coalesce(json_agg(t), '[]') FROM (${query}) t) AS "${part}"`,
  );
  const {
    rows: [parts],
  } = await database.query<RoutingRows>(`SELECT ${columns.join(', ')}`);
  if (parts === undefined) throw new Error('a query without FROM returns one row');
  return parts;
}

/** Reads the Redis copy that the notifier uses while PostgreSQL is down; undefined if it was never written. */
export async function readProjectedRoutingRows(redis: Redis): Promise<RoutingRows | undefined> {
  const parts = Object.keys(QUERIES);
  const values = await redis.hmget(redisKeys.notifyDirectory, ...parts);
  if (values.includes(null)) return undefined;
  return Object.fromEntries(
    parts.map((part, index) => [part, JSON.parse(values[index] ?? '[]')]),
  ) as unknown as RoutingRows;
}

const channelHealthSchema = z.object({
  version: z.int(),
  failure: z.object({ reason: z.string(), sinceMs: z.number(), isGone: z.boolean() }).nullable(),
});

/**
 * Adds the channel failures that the notifier has not stored in PostgreSQL yet.
 * @param isStale also clears stored failures that have ended
 */
export async function mergeLiveChannelFailures(
  redis: Redis,
  rows: RoutingRows,
  isStale: boolean,
): Promise<RoutingRows> {
  if (rows.channels.length === 0) return rows;
  const values = await redis.hmget(redisKeys.notifyLog, ...rows.channels.map(({ id }) => channelHealthField(id)));
  const channels = rows.channels.map((row, index) => {
    const live = channelHealthSchema.safeParse(JSON.parse(values[index] ?? 'null')).data;
    if (live?.version !== row.version || row.disabled) return row;
    if (live.failure === null) return isStale ? { ...row, failing_since: null, failure: null } : row;
    const { reason, sinceMs, isGone } = live.failure;
    return { ...row, disabled: isGone, failing_since: new Date(sinceMs).toISOString(), failure: reason };
  });
  return { ...rows, channels };
}

export interface FailingChannel {
  readonly id: string;
  readonly name: string;
  readonly failure: string;
  readonly sinceMs: number;
  /** True if the channel was disabled because its receiver asked for no more messages. */
  readonly isDisabled: boolean;
}

export interface NotificationRoutingState extends RoutingWithAddresses {
  readonly routes: readonly StoredRoute[];
  readonly unreadableRoutes: readonly string[];
  readonly bounces: readonly EmailBounce[];
  readonly failingChannels: readonly FailingChannel[];
}

export function toNotificationRoutingState({
  routes: routeRows,
  channels,
  accounts,
  stoppedMails,
  bounces = [],
}: RoutingRows): NotificationRoutingState {
  const routes: StoredRoute[] = [];
  const unreadableRoutes: string[] = [];
  for (const row of routeRows) {
    try {
      routes.push(parseRouteRow(row));
    } catch {
      if (!row.disabled) unreadableRoutes.push(row.id);
    }
  }
  const used = new Set(routes.flatMap(({ route }) => channelsUsedBy(route)));
  const people = new Map(accounts.map((account) => [account.id, account]));
  const bounced = new Set(bounces.map(({ channel, account }) => `${channel}|${account}`));
  const byId = (disabled: boolean) =>
    new Map(channels.filter((row) => row.disabled === disabled).map((row) => [row.id, toChannel(row)]));
  return {
    routes,
    unreadableRoutes,
    bounces,
    people,
    channels: byId(false),
    disabledChannels: byId(true),
    stoppedMails: new Set(stoppedMails.map(({ route, account }) => `${route}|${account}`)),
    mutes: new Map(),
    subscribers: [],
    subscriberChannels: [],
    hasAddress: ({ channel }, id) => {
      const account = people.get(id);
      if (account === undefined || !mayCarry(channel, account) || bounced.has(`${channel.id}|${id}`)) return false;
      return channel.isMail ? account.email_sealed !== null : account.push.length > 0;
    },
    // A channel disabled by its receiver is reported as long as a route uses it.
    failingChannels: channels.flatMap(({ id, name, failure, failing_since: since, disabled }) =>
      since === null || (disabled && !used.has(id))
        ? []
        : [{ id, name, failure: failure ?? '', sinceMs: Date.parse(since), isDisabled: disabled }],
    ),
  };
}

/** The sender does not reveal an account's address to a zone's server if the account also has other zones. */
const mayCarry = (channel: RoutingChannel, account: RoutingAccount): boolean =>
  coversZones(channel.zones, account.zones);

/** Every type but email and push has a fixed destination. */
const toChannel = ({ id, kind, zones, settings, failing_since: since }: ChannelRow): RoutingChannel => ({
  id,
  zones,
  isMail: kind === 'email',
  isCall: settings.extended?.call === true,
  isFailing: since !== null,
  hasRecipients: (kind !== 'email' && kind !== 'push') || (settings.recipients ?? 0) > 0,
  // Placeholders: these fields affect what is sent, not whether anything is.
  isMachine: false,
  needsEnd: false,
  retryFromMs: 0,
});
